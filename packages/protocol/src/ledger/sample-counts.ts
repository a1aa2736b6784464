/** How many samples each author trains on, as it declares: a part of the ledger state. */
import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../block.ts';
import { guestsKept } from '../defaults.ts';
import { saidTexts } from './texts.ts';

export interface SampleCount {
  readonly peer: PeerId;
  readonly count: number;
  /** Of the newest block with a contribution of this peer. */
  readonly height: number;
}

export interface SampleCountsPart {
  /** Of members and guests, online or not; only in runs that weight by samples. */
  readonly samples?: readonly SampleCount[];
}

/** R147: The counts after a block. Its authors move to the end, sorted by peer. */
export function nextSampleCounts(
  { samples = [] }: SampleCountsPart,
  height: number,
  contributions: readonly Contribution[],
): readonly SampleCount[] {
  const declared = saidTexts(contributions);
  const authors = [...declared]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([peer, count]) => ({ peer, count, height }));
  return [...samples.filter(({ peer }) => !declared.has(peer)), ...authors].slice(-guestsKept);
}

export const totalOf = (counts: readonly SampleCount[]): number =>
  counts.reduce((sum, { count }) => sum + count, 0);

/**
 * R148: An absent peer with more than twice the samples of all that contributed since a height; of several, the one that
 * contributed last. Peers of similar size never depend on each other.
 */
export function dominantAbsentee(counts: readonly SampleCount[], since: number): SampleCount | undefined {
  const present = totalOf(counts.filter(({ height }) => height >= since));
  return counts.findLast(({ count }) => count > 2 * present);
}
