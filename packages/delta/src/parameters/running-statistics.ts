/**
 * A peer's side of shared running statistics. Those in θ_local are moving averages over its own batches. Blocks do not
 * move them, so another peer's outlier never enters them, and each delta carries them whole.
 */
import type { RunConfig } from '@murmuration/base';
import { averageStatistics } from '../average-statistics.ts';
import { areValidStatistics, statisticsIndices } from '../statistics.ts';
import type { ReadInput } from './delta-reader.ts';
import { forEachOverwritten, type Head, type TrainingHead } from './parameters.ts';
import type { ExecutionInput } from './replicated-parameters.ts';
import type { SparseShards } from './shards/sparse.ts';
import { assignValues, placeValues, valuesAt } from './shards/whole-vectors.ts';

type Run = Pick<RunConfig, 'delta'>;

/** The peer continues from the statistics of θ. Does nothing in a run that shares none. */
export function adoptStatistics({ runner, parameters, local, borrower }: Head, { delta }: Run): void {
  if (!delta.statistics || !local) return;
  borrower?.recall();
  const indices = statisticsIndices(delta.statistics);
  assignValues(runner, local, placeValues(indices, valuesAt(runner, parameters, indices)));
}

/** Runs `move`, which leaves the peer's own statistics unchanged. */
export function keepingStatistics({ runner, local, borrower }: Head, { delta }: Run, move: () => void): void {
  if (!delta.statistics || !local) {
    move();
    return;
  }
  borrower?.recall();
  const indices = statisticsIndices(delta.statistics);
  const own = placeValues(indices, valuesAt(runner, local, indices));
  move();
  assignValues(runner, local, own);
}

/** The statistics for the next delta. Invalid ones, as after an overflow, are not sent, and are replaced by θ's. */
export function statisticsToSend(head: TrainingHead, run: Run): Float32Array | undefined {
  const { statistics: layers } = run.delta;
  if (!layers) return undefined;
  const values = valuesAt(head.runner, head.local, statisticsIndices(layers));
  if (areValidStatistics(values, layers)) return values;
  adoptStatistics(head, run);
  return undefined;
}

/** θ's statistics after an execution (R129); none where no input has any. Throws as `stepsSince`. */
export function statisticsAfter(
  head: Head,
  { delta: { statistics: layers }, aggregation }: RunConfig,
  { parent, outerStep }: ExecutionInput,
  inputs: readonly ReadInput[],
): SparseShards {
  if (!layers || inputs.every(({ delta }) => delta.statistics.length === 0)) return [];
  const indices = statisticsIndices(layers);
  const now = valuesAt(head.runner, head.parameters, indices);
  const known = new Map(Array.from(indices, (index, at) => [index, now[at] as number]));
  forEachOverwritten(head, parent, (index, value) => known.has(index) && known.set(index, value));
  const weighted = inputs.map(({ weight, delta }) => ({ weight, statistics: delta.statistics }));
  const current = Float32Array.from(known.values());
  return placeValues(indices, averageStatistics(current, weighted, layers, { ...aggregation, outerStep }));
}
