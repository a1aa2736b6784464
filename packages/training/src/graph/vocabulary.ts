import { createLayout } from '@murmuration/base';
import { tablesOf } from '@murmuration/datasets';
import { classesOf, frozenOf, type Model, parametersOf } from '@murmuration/graph';

/**
 * So many tokens a model that is ready to train on text knows: the rows of its embedding, or the classes of its loss
 * where those are fewer. Absent where the graph shows neither.
 */
export function vocabularyOf(model: Model): number | undefined {
  const fed = {
    model,
    inputs: model.graph.inputs,
    layout: createLayout(parametersOf(model)),
    frozen: createLayout(frozenOf(model)),
  };
  const sizes = [tablesOf(fed).get('tokens')?.rows, classesOf(model)?.count].filter(
    (size) => size !== undefined,
  );
  return sizes.length > 0 ? Math.min(...sizes) : undefined;
}
