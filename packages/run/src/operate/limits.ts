import type { Cid } from '@murmuration/base';
import type { LimitsChange, OwnersWish, PeerLimits, Rest, UnenforcedLimit } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { processUsing, readStore, type Store } from '@murmuration/store';
import { runOf } from '../run-of.ts';
import type { LimitCost, RoundPace } from './limit-costs.ts';

/** Newest rounds that the pace of a run is taken from. */
const pacedRounds = 64;
/** And the sizes of its deltas. */
const sizedRounds = 8;

/** A peer's resource limits and their effect on training. */
export interface LimitsReport {
  readonly limits: PeerLimits;
  readonly paused: boolean;
  /** Whether the peer is running; it then applies changes within a second. */
  readonly isRunning: boolean;
  /** The last reported reason for a training pause; also `null` until the peer has seen a change. */
  readonly rests: Rest | null;
  readonly costs: readonly LimitCost[];
  /** Limits that have no effect on this machine; absent if there are none. */
  readonly unenforced?: readonly UnenforcedLimit[];
}

function paceOf(store: Store, runId: Cid): RoundPace {
  const newest = store.lastHeight() ?? 0;
  const entries = store.entries(Math.max(store.firstHeight() ?? 1, newest - sizedRounds + 1), sizedRounds);
  const deltas = entries
    .flatMap(({ bytes }) => readLedgerEntry(bytes, runId).contributions)
    .map(({ blobBytes }) => blobBytes);
  const bytes = deltas.reduce((sum, size) => sum + size, 0);
  const times = store.metrics('loss').slice(-pacedRounds);
  const seconds = times
    .slice(1)
    .map(({ height, timeMs }, index) => {
      const before = times[index] as (typeof times)[number];
      return (timeMs - before.timeMs) / (height - before.height) / 1_000;
    })
    .sort((a, b) => a - b);
  return {
    // Half of them are shorter: nights in between do not count.
    seconds: seconds[Math.floor(seconds.length / 2)],
    bytes: bytes / Math.max(1, entries.length),
    deltaBytes: bytes / Math.max(1, deltas.length),
  };
}

/**
 * Saves any change to a peer's resource limits or pause, then returns the limits and their effect on training. The
 * peer may be running. Throws `RunError` `no-store` if the directory has no run, `PeerError` `bad-settings` for
 * invalid limits, and `forbidden` for limits that violate the policy.
 */
export async function limitsOf(
  directory: string,
  change: LimitsChange = {},
  paused?: boolean,
): Promise<LimitsReport> {
  const { changedLimits, checkLimitsIn, lastStatus, readWish, runOrTrunkOf, writeCommand, unenforcedLimits } =
    await import('@murmuration/peer');
  const { costsOf } = await import('./limit-costs.ts');
  checkLimitsIn(directory, change);
  return readStore(directory, async (store) => {
    // A keeper has limits, but no training to pause.
    const { run, runId } = (paused === undefined && (await runOrTrunkOf(store))) || (await runOf(store));
    const changed = (stored: OwnersWish): OwnersWish => ({
      limits: changedLimits(stored.limits, change),
      paused: paused ?? stored.paused,
    });
    const before = readWish(directory) ?? { limits: {}, paused: false };
    const isNew = JSON.stringify(changed(before)) !== JSON.stringify(before);
    const wish = isNew ? writeCommand(directory, 'limits', (stored = before) => changed(stored)) : before;
    const isRunning = processUsing(directory) !== undefined;
    const status = lastStatus(store)?.status;
    const unenforced = (isRunning && !isNew && status?.unenforced) || unenforcedLimits(wish.limits);
    return {
      ...wish,
      ...(unenforced.length > 0 && { unenforced }),
      isRunning,
      rests: (isRunning && !isNew && status?.rests) || null,
      costs: store.runId ? costsOf(wish.limits, run, paceOf(store, runId), status, wish.paused) : [],
    };
  });
}
