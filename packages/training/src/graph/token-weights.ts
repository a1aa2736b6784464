/** How much each target counts in the gradient, in the engine and in a trainer. The reported loss is unweighted. */
import type { Inputs, InputValues } from '@murmuration/datasets';
import type { Recipe } from '@murmuration/recipe';
import { type Sequence, sequencesIn } from './passes.ts';

/** Otherwise the mean loss of the run's own graph will do. */
export const needsTokenLosses = ({ loss }: Recipe): boolean =>
  loss.openingWeight !== 1 || loss.adaptiveSampling;

/** Of a row's targets that count, relative to the others in its micro-batch. */
export function tokenWeightsOf({ counted }: Sequence, { loss }: Recipe): number[] {
  const opening = [loss.openingWeight, Math.sqrt(loss.openingWeight)];
  return Array.from({ length: counted }, (_, at) => opening[at] ?? 1);
}

/** In the shape of `targets`. Their mean is 1, because a step weighs its micro-batches by their numbers of targets. */
export function paddedWeightsOf(inputs: Inputs, ignored: number, recipe: Recipe): InputValues {
  const { shape, data: targets } = inputs.targets as InputValues;
  const weights = sequencesIn(inputs, ignored).flatMap((sequence) => tokenWeightsOf(sequence, recipe));
  const mean = weights.reduce((sum, each) => sum + each, 0) / weights.length;
  let next = 0;
  const weightOf = (target: bigint): number =>
    Number(target) === ignored ? 0 : (weights[next++] as number) / mean;
  return { type: 'float32', shape, data: Float32Array.from(targets as BigInt64Array, weightOf) };
}
