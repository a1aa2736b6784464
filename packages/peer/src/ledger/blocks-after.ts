import type { Cid, RunConfig } from '@murmuration/base';
import { type Block, createAudit } from '@murmuration/protocol';
import { hashBytes, type Store } from '@murmuration/store';
import { baseSetting } from '../fetching/fetch-checkpoint.ts';

/**
 * The certified blocks above a height. A block is stored before the engine applies it, so the checkpoint of a stopped
 * peer may lack the last ones: their deltas bring it up to date.
 */
export function blocksAfter(
  store: Store,
  { run, runId }: { readonly run: RunConfig; readonly runId: Cid },
  height: number,
): readonly Block[] {
  if (height >= (store.lastHeight() ?? 0)) return [];
  const base = store.getSetting(baseSetting);
  // The peer verified each signature before it stored the entry.
  const audit = createAudit({ run, runId, base }, { hash: hashBytes, verify: () => true });
  const first = audit.final.block.height;
  if (height < first) return [];
  const blocks: Block[] = [];
  for (const { bytes } of store.everyEntry(first + 1)) {
    const block = audit.take(bytes).audited?.block;
    if (!block) break;
    if (block.height > height) blocks.push(block);
  }
  return blocks;
}
