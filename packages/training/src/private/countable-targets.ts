/**
 * A text shorter than a model's window leaves places whose targets must not count. Where the model's loss has no such
 * target it gets one: the mean over full windows stays the same.
 */

import { EngineError } from '@murmuration/base';
import { fillerTarget } from '@murmuration/datasets';
import {
  attachLoss,
  classesOf,
  createGraphBuilder,
  labelSmoothingOf,
  type Model,
  pruneModel,
} from '@murmuration/graph';
import type { RunModel } from '../graph/run-model.ts';

function withIgnoredTarget(model: Model): Model {
  if (!model.graph.outputs.some(({ name }) => name === 'logits'))
    throw new EngineError(
      'Cannot train this model with differential privacy: ' +
        'its loss cannot ignore targets. Create the run with --loss cross-entropy',
      { code: 'bad-privacy' },
    );
  const forward = pruneModel(model, ['logits']);
  const inputs = forward.graph.inputs.filter(({ name }) => name !== 'targets');
  const open = { ...forward, graph: { ...forward.graph, inputs } };
  const settings = {
    kind: 'cross-entropy',
    output: 'logits',
    ignoreIndex: fillerTarget,
    labelSmoothing: labelSmoothingOf(model),
  } as const;
  const { model: made, loss } = attachLoss(open, settings);
  const graph = createGraphBuilder(model.graph.name, made);
  graph.output(graph.node('Identity', [loss], {}, 'loss'), 'float32', []);
  return graph.model();
}

/** For runs on text. Throws `EngineError` `bad-privacy`. */
export const withCountableTargets = (runModel: RunModel): RunModel =>
  classesOf(runModel.model)?.ignore === undefined
    ? { ...runModel, model: withIgnoredTarget(runModel.model) }
    : runModel;
