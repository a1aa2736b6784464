/** What a store has of a run that was amended. A newcomer has nothing, and a peer that slept lacks the end. */
import type { LedgerEntry } from '@murmuration/protocol';
import { storedBase } from '@murmuration/protocol';
import { hashBytes } from '@murmuration/store';
import type { LedgerStart } from './ledger-base.ts';
import type { StoredRun } from './stored-chain.ts';

/** Genesis or a snapshot: the latest up to a height, or else the first that entries follow. */
export function earlierStart({ run, runId, store, first }: StoredRun, heightMax: number): LedgerStart {
  const genesis = { height: first, base: undefined };
  // Pruning leaves single entries.
  const starts: LedgerStart[] = store.chainEntries(first + 1, 2).length > 1 ? [genesis] : [];
  for (const { round, state } of store.pastRounds().filter((past) => past.runId === runId)) {
    if (round > heightMax && starts.length > 0) break;
    const base = storedBase(
      { run, runId },
      { entries: store.chainEntries, state: () => state },
      round,
      hashBytes,
    );
    if (base) starts.push({ height: round, base });
  }
  return starts.at(-1) ?? genesis;
}

export function* earlierEntries({ store, end }: StoredRun, after: number): Generator<LedgerEntry> {
  for (let height = after + 1; height <= end; height++) {
    const [entry] = store.chainEntries(height, 1);
    if (!entry) return;
    yield entry;
  }
}
