/** R328: A peer with a bounded retention keeps a window of entries. */

import type { RunConfig } from '@murmuration/base';
import { firstEntryAt } from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import { ledgerWindow } from '../defaults.ts';
import { baseSetting, startAt } from '../ledger/ledger-base.ts';
import { LedgerIndex } from '../ledger/ledger-index.ts';
import { loadReleases } from '../releases/stored-releases.ts';
import { isBounded } from './retention.ts';

/** Rounds whose entries certify a model that the owner may still ask for. The store adds those of its snapshots. */
export function citedRounds(store: Store, run: RunConfig): readonly number[] {
  const released = run.evaluation ? loadReleases(store, run).list() : [];
  const best = store.bestState();
  return [...released.map(({ height }) => height), ...(best ? [best.round] : [])];
}

/** Lets the ledger begin at its second mark, if a full window follows that. Returns whether it did. */
export function pruneLedger(
  store: Store,
  named: NamedRun,
  window: typeof ledgerWindow = ledgerWindow,
): boolean {
  if (!isBounded(store)) return false;
  const { run, runId } = named;
  const index = new LedgerIndex(store, runId);
  const { series, marks } = index.read();
  const [oldest, next] = marks;
  const newest = marks.at(-1);
  if (!oldest || !next || !newest || newest.bytes - next.bytes < window.bytes) return false;
  if (newest.height - next.height < Math.max(window.rounds, 2 * run.snapshotEvery)) return false;
  const base = startAt(store, named, next.height)?.base;
  if (!base) return false;
  store.atomically(() => {
    store.putSetting(baseSetting, base);
    index.write({ series, marks: marks.slice(1) });
    // A running audit may have begun at the oldest mark, so its entries go next time.
    store.pruneEntries(0, firstEntryAt(run, oldest.height), citedRounds(store, run));
  });
  return true;
}

/** At an amendment: removes the entries of the runs that ended a window ago. The newest entry stands for the size of all. */
export function pruneEarlierRuns(
  store: Store,
  run: RunConfig,
  window: typeof ledgerWindow = ledgerWindow,
): void {
  if (!isBounded(store)) return;
  const [newest] = store.entries(store.lastHeight() ?? 0, 1);
  const oldest = newest ? newest.height - Math.max(window.rounds, window.bytes / newest.bytes.length) : 0;
  const first = store.lineage().findLast(({ height }) => height <= oldest)?.height;
  if (first) store.pruneEntries(0, first, citedRounds(store, run));
}
