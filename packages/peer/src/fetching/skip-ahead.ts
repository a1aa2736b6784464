/** R327: A peer that is far behind lets its ledger begin at a recent block. */

import type { PeerId } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import { baseOf, firstEntryAt, type KnownEpoch, renewalRecordsOf } from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import { hashBytes, type Store } from '@murmuration/store';
import { fetchProvenBase, isServed, type LedgerNetwork, offeredHeight } from '../ledger/fetch-epochs.ts';
import { baseSetting } from '../ledger/ledger-base.ts';
import { LedgerIndex } from '../ledger/ledger-index.ts';
import { citedRounds } from '../pruning/prune-ledger.ts';
import { isBounded } from '../pruning/retention.ts';

interface SkipInit extends NamedRun {
  readonly peer: PeerId;
  /** Up to so many rounds are fetched one by one, if a connected peer has them. */
  readonly roundsMax: number;
  readonly known?: KnownEpoch | undefined;
}

interface SkipComponents {
  readonly store: Store;
  readonly network: LedgerNetwork;
  readonly signal: AbortSignal;
  /** Stops whoever writes the ledger, or returns false. */
  mayBeginAt?(height: number): boolean;
  /** No connected peer has this entry, and the retention forbids skipping it. */
  onMissing?(height: number): void;
}

/** Replaces the stored entries by those of a base above them, in one transaction. */
export function beginAt(store: Store, named: NamedRun, base: Uint8Array): void {
  const { height, state, entries } = baseOf(named, base, hashBytes);
  store.atomically(() => {
    store.pruneEntries(
      genesisHeightOf(named.run),
      height - entries.length + 1,
      citedRounds(store, named.run),
    );
    for (const entry of entries) store.putEntry(entry);
    store.putState(height, state);
    store.putSetting(baseSetting, base);
  });
}

/** Returns whether the ledger begins at a block that this peer has proven. */
export async function skipAhead(init: SkipInit, components: SkipComponents): Promise<boolean> {
  const { run, runId, peer, roundsMax } = init;
  const { store, signal, mayBeginAt = () => true } = components;
  const last = (): number => store.lastHeight() ?? 0;
  const isAbove = (height: number): boolean => firstEntryAt(run, height) > last() + 1;
  const offered = await offeredHeight(peer, components);
  if (!isAbove(offered)) return false;
  const fetchesAll = !isBounded(store) || offered - last() <= roundsMax;
  if (fetchesAll && (await isServed(last() + 1, components))) return false;
  if (!isBounded(store)) {
    components.onMissing?.(last() + 1);
    return false;
  }
  const index = new LedgerIndex(store, runId);
  const series = 1 - index.read().series;
  const onSteps = (steps: readonly Uint8Array[], from: number): void =>
    store.atomically(() => {
      for (const [place, step] of steps.entries()) index.putStep(series, from + place, step);
    });
  const proven = await fetchProvenBase({ ...init, onSteps }, components);
  signal.throwIfAborted();
  const at = proven && baseOf(init, proven.base, hashBytes);
  if (!proven || !at || at.height < offered || !isAbove(at.height) || !mayBeginAt(at.height)) {
    index.removeSteps(series);
    return false;
  }
  const mark = { height: at.height, steps: proven.steps, bytes: 0 };
  store.atomically(() => {
    beginAt(store, init, proven.base);
    index.write({ series, marks: [mark] }, at.state);
    for (const step of index.stepsTo(mark))
      for (const record of renewalRecordsOf(step)) store.putRecord(record);
  });
  return true;
}
