import { readLedgerEntry } from '@murmuration/protocol';
import { probedRoundsMax } from '../defaults.ts';
import type { StoredRun } from '../ledger/stored-chain.ts';
import { roundSources } from './round-sources.ts';

/** Up to which round, at most `last`, the entries and deltas after `from` are stored. A long stretch is sampled. */
function replayableTo({ runId, store }: StoredRun, from: number, last: number): number {
  const isStored = (round: number): boolean =>
    store
      .chainEntries(round, 1)
      .some(({ bytes }) =>
        readLedgerEntry(bytes, runId).contributions.every(({ blob }) => store.blobPath(blob)),
      );
  const step = Math.ceil((last - from) / probedRoundsMax);
  let reached = from;
  for (let next = from + 1; reached < last && isStored(next); next = Math.min(last, next + step))
    reached = next;
  return reached;
}

/** As in "0 to 40, 64, 128 to 150". No stretch includes the round that has just `failed`. */
export function availableRounds(runs: readonly StoredRun[], failed: number): string {
  const ranges: { readonly from: number; to: number }[] = [];
  for (const stored of runs) {
    const starts = roundSources(stored, failed)
      .map(({ round }) => round)
      .filter((round) => round !== failed);
    for (const [at, from] of starts.entries()) {
      const end = starts[at + 1] ?? stored.last;
      const to = replayableTo(stored, from, from < failed ? Math.min(end, failed - 1) : end);
      const last = ranges.at(-1);
      if (last && from <= last.to + 1) last.to = to;
      else ranges.push({ from, to });
    }
  }
  return ranges.map(({ from, to }) => (from === to ? from : `${from} to ${to}`)).join(', ') || 'none';
}
