/**
 * A peer's side of shared running statistics. Those in θ_local are moving averages over its own batches. Blocks do not
 * move them, so another peer's outlier never enters them, and each delta carries them whole.
 */
import type { RunConfig } from '@murmuration/base';
import { areValidStatistics, statisticsIndices } from '@murmuration/delta';
import type { Head } from './parameters.ts';
import { gather } from './vectors/sparse-vector.ts';

type Run = Pick<RunConfig, 'delta'>;

/** The peer continues from the statistics of θ. Does nothing in a run that shares none. */
export function adoptStatistics({ parameters, local }: Head, { delta }: Run): void {
  for (const index of statisticsIndices(delta.statistics)) local[index] = parameters[index] as number;
}

/** Runs `move`, which leaves the peer's own statistics unchanged. */
export function keepingStatistics({ local }: Head, { delta }: Run, move: () => void): void {
  const { indices, values } = gather(local, statisticsIndices(delta.statistics));
  move();
  for (const [at, index] of indices.entries()) local[index] = values[at] as number;
}

/** The statistics for the next delta. Invalid ones, as after an overflow, are not sent, and are replaced by θ's. */
export function statisticsToSend(head: Head, run: Run): Float32Array | undefined {
  const { statistics: layers } = run.delta;
  if (!layers) return undefined;
  const { values } = gather(head.local, statisticsIndices(layers));
  if (areValidStatistics(values, layers)) return values;
  adoptStatistics(head, run);
  return undefined;
}
