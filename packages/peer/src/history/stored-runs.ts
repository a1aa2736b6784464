import { type Block, createAudit } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { LedgerFollower } from '../ledger/blocks-after.ts';
import { earlierEntries, earlierStart } from '../ledger/earlier-ledger.ts';
import { trusting } from '../ledger/ledger-base.ts';
import { type StoredRun, storedChain } from '../ledger/stored-chain.ts';

/** Those that were not rolled back entirely, the oldest first. */
export const storedRuns = (store: Store): readonly StoredRun[] =>
  storedChain(store).filter(({ first, last }) => first <= last);

/** Its blocks above a height. */
export function* blocksOf(stored: StoredRun, after: number): Generator<Block> {
  const { run, runId, store } = stored;
  if (runId === store.runId) return yield* new LedgerFollower(store, { run, runId }).blocksAfter(after);
  const { base, height } = earlierStart(stored, after);
  if (height > after) return;
  const audit = createAudit({ run, runId, base }, trusting);
  for (const { bytes } of earlierEntries(stored, height)) {
    const block = audit.take(bytes).audited?.block;
    if (!block) return;
    if (block.height > after) yield block;
  }
}
