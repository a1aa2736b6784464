import type { Cid, RunConfig } from '@murmuration/base';
import { FactError } from '@murmuration/base';
import {
  type Audit,
  type Block,
  createAudit,
  type LedgerEntry,
  readLedgerEntry,
} from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import { ledgerReadWhole } from '../defaults.ts';
import { startBefore, trusting } from './ledger-base.ts';

/** Whether the ledger has this block. */
export function isCertified(
  store: Store,
  runId: Cid,
  { block, height }: { readonly block: Cid; readonly height: number },
): boolean {
  const [entry] = store.entries(height, 1);
  return entry !== undefined && readLedgerEntry(entry.bytes, runId).id === block;
}

export function isOfRun({ bytes }: LedgerEntry, runId: Cid): boolean {
  try {
    readLedgerEntry(bytes, runId);
    return true;
  } catch (error) {
    if (error instanceof FactError) return false;
    throw error;
  }
}

/** Reads the blocks of a growing ledger. While the heights that are asked for rise, each entry is read once. */
export class LedgerFollower {
  readonly #store: Store;
  readonly #run: NamedRun;
  #audit: Audit | undefined;
  /** Of the last entry that the audit has taken. */
  #height = 0;

  constructor(store: Store, run: NamedRun) {
    this.#store = store;
    this.#run = run;
  }

  /** The certified blocks above a height; none if the ledger begins later. */
  *blocksAfter(height: number): Generator<Block> {
    const store = this.#store;
    if (height >= (store.lastHeight() ?? 0)) return;
    if (!this.#audit || height < this.#height || height > this.#height + ledgerReadWhole) {
      this.#audit = createAudit({ ...this.#run, base: startBefore(store, this.#run, height).base }, trusting);
      this.#height = this.#audit.final.block.height;
    }
    if (height < this.#height) return;
    for (const { bytes } of store.everyEntry(this.#height + 1)) {
      const block = this.#audit.take(bytes).audited?.block;
      if (!block) return;
      this.#height = block.height;
      if (block.height > height) yield block;
    }
  }
}

/** The certified blocks above a height. Their deltas bring a checkpoint or a snapshot up to date. */
export const blocksAfter = (
  store: Store,
  run: { readonly run: RunConfig; readonly runId: Cid },
  height: number,
): readonly Block[] => [...new LedgerFollower(store, run).blocksAfter(height)];
