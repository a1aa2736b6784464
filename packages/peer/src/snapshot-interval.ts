import { computeDefaults, hour, runDefaults } from '@murmuration/base';
import { writeShares } from '@murmuration/system';
import { plannedRoundMs, snapshotEveryMax } from './defaults.ts';

/** `snapshotEvery` of a new run: the smallest power of two that keeps snapshots within their share of the write budget. */
export function snapshotInterval(parameters: number): number {
  const bytesPerRound = (writeShares.snapshots * computeDefaults.dailyWrites * plannedRoundMs) / (24 * hour);
  const rounds = 2 ** Math.ceil(Math.log2((4 * parameters) / bytesPerRound));
  return Math.min(snapshotEveryMax, Math.max(runDefaults.snapshotEvery, rounds));
}
