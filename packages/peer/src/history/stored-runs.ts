import { type Cid, decodeRunConfig, type RunConfig } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base/internal';
import { type Block, createAudit } from '@murmuration/protocol';
import { hashBytes, type Store } from '@murmuration/store';
import { LedgerFollower } from '../ledger/blocks-after.ts';

/** A run of a store's chain of amendments. */
export interface StoredRun {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly store: Store;
  /** Its genesis, and its last round that was not rolled back. */
  readonly first: number;
  readonly last: number;
}

/** The oldest first. */
export async function storedRuns(store: Store): Promise<readonly StoredRun[]> {
  const runs: StoredRun[] = [];
  let last = store.lastHeight() ?? 0;
  for (const { runId } of store.lineage().toReversed()) {
    const settings = await store.getBlob(runId);
    if (!settings) break;
    const run = decodeRunConfig(settings);
    const first = genesisHeightOf(run);
    if (first <= last) runs.unshift({ run, runId, store, first, last });
    last = Math.min(last, run.follows?.back ?? first - 1);
  }
  return runs;
}

/** Its blocks above a height. Those of an amended run can only be built from its genesis on. */
export function* blocksOf(stored: StoredRun, after: number): Generator<Block> {
  const { run, runId, store, first, last } = stored;
  if (runId === store.runId) return yield* new LedgerFollower(store, { run, runId }).blocksAfter(after);
  const audit = createAudit({ run, runId }, { hash: hashBytes, verify: () => true });
  for (let height = first + 1; height <= last; height++) {
    const [entry] = store.chainEntries(height, 1);
    const block = entry && audit.take(entry.bytes).audited?.block;
    if (!block) return;
    if (height > after) yield block;
  }
}
