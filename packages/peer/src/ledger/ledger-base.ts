import { genesisHeightOf } from '@murmuration/base';
import { baseOf, restartHeightMax, storedBase } from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import { hashBytes, type Store } from '@murmuration/store';
import { basesTriedMax, ledgerReadWhole, restartRoundsMax } from '../defaults.ts';
import { LedgerIndex } from './ledger-index.ts';

/** What a ledger begins with that lacks its first entries. */
export const baseSetting = 'ledger-base';

/** For reading stored entries: the peer verified each signature before it stored them. */
export const trusting = { hash: hashBytes, verify: (): boolean => true };

/** The block before the first one that is read. Genesis has no `base`. */
export interface LedgerStart {
  readonly height: number;
  readonly base: Uint8Array | undefined;
}

export function firstStart(store: Store, named: NamedRun): LedgerStart {
  const base = store.getSetting(baseSetting);
  return { base, height: base ? baseOf(named, base, hashBytes).height : genesisHeightOf(named.run) };
}

export function startAt(store: Store, { run, runId }: NamedRun, height: number): LedgerStart | undefined {
  const state = () => store.state(height) ?? new LedgerIndex(store, runId).state(height);
  const base = storedBase({ run, runId }, { entries: store.entries, state }, height, hashBytes);
  return base && { base, height };
}

/** The latest start up to a height; or the first one, even if that is later. */
export function startBefore(store: Store, named: NamedRun, heightMax: number): LedgerStart {
  const first = firstStart(store, named);
  if (heightMax - first.height < ledgerReadWhole) return first;
  const { snapshotEvery } = named.run;
  const newest = Math.floor(heightMax / snapshotEvery);
  const snapshots = Array.from({ length: basesTriedMax }, (_, back) => (newest - back) * snapshotEvery);
  const marks = new LedgerIndex(store, named.runId).read().marks.map(({ height }) => height);
  for (const height of [...snapshots, ...marks.reverse()]) {
    const start = height > first.height && height <= heightMax && startAt(store, named, height);
    if (start) return start;
  }
  return first;
}

/** R367: Where a replica begins whose engine has opened at these blocks. */
export function restartOf(
  store: Store,
  named: NamedRun,
  engine: Omit<Parameters<typeof restartHeightMax>[1], 'records'>,
): LedgerStart {
  const { snapshotEvery } = named.run;
  const last = store.lastHeight() ?? 0;
  const heightMax = restartHeightMax(named, { ...engine, records: store.records() }, last);
  const recent = last - 2 * snapshotEvery;
  // An engine that is so far behind installs a snapshot in any case.
  const isLost = recent - (engine.applied?.height ?? 0) > restartRoundsMax;
  const later = isLost && startBefore(store, named, recent);
  return later && later.height > (engine.applied?.height ?? 0) ? later : startBefore(store, named, heightMax);
}
