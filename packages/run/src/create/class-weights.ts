/** From class weights by name to a weighted loss, for every kind of classifier. */

import { classIndexer, classNamesOf, isMultiLabel, namesInWords, samplesSchema } from '@murmuration/base';
import { classesOf, withClassWeights } from '@murmuration/graph';
import type { RunModel } from '@murmuration/peer';
import { badOption, type RunError } from '../errors.ts';
import type { NamedWeights } from './settings.ts';

export const weightsRefusal = (problem: string): RunError =>
  badOption(`Cannot use --class-weights: ${problem}`);

/** The names of a classifier's classes, or their indices if the run has none. Throws `RunError` for other models. */
export async function weightedClassesOf({ graph, data }: RunModel): Promise<readonly string[]> {
  const samples = data.kind === 'table' || data.kind === 'arrays' ? samplesSchema.parse(data) : undefined;
  if (samples && isMultiLabel(samples))
    throw weightsRefusal('the run predicts several labels. Remove the option.');
  const count = samples && classesOf(graph)?.count;
  if (!samples || count === undefined)
    throw weightsRefusal(
      'the run does not train a classifier with --loss cross-entropy on a table, images or arrays. Remove the option.',
    );
  return classNamesOf(samples) ?? Array.from({ length: count }, (_, index) => `${index}`);
}

/** Throws `RunError` `bad-option`. */
export async function withNamedWeights(model: RunModel, named: NamedWeights | 'balanced'): Promise<RunModel> {
  const classes = await weightedClassesOf(model);
  if (named === 'balanced')
    throw weightsRefusal(
      'balanced needs data to count, and `murmur init` reads none. Give weights by class, such as sick=9, or use `murmur train`.',
    );
  const indexOf = classIndexer(classes);
  const weights = new Map<number, number>();
  for (const [name, weight] of named) {
    const index = indexOf(name);
    if (index === undefined)
      throw weightsRefusal(
        `the run has no class ${namesInWords([name])}. Use one of ${namesInWords(classes)}.`,
      );
    if (weights.has(index)) throw weightsRefusal(`${namesInWords([name])} has two weights. Give one.`);
    weights.set(index, weight);
  }
  return {
    ...model,
    graph: withClassWeights(
      model.graph,
      classes.map((_, index) => weights.get(index) ?? 1),
    ),
  };
}
