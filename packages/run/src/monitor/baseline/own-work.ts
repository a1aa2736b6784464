import { type PeerId, tokensPerStep } from '@murmuration/base';
import { type StoredRun, storedChain } from '@murmuration/peer/internal';
import { readLedgerEntry } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** One of a peer's contributions. */
export interface OwnWork {
  readonly round: number;
  /** Inner steps. */
  readonly steps: number;
}

const entriesAtOnce = 64;

/** Reads what a peer has contributed, one after another, while the ledger grows. It skips what was rolled back. */
export class OwnWorkReader {
  readonly #store: Store;
  readonly #self: PeerId;
  readonly #found: OwnWork[] = [];
  #round: number;

  /** Of the rounds after `round`. */
  constructor(store: Store, { self, round }: { readonly self: PeerId; readonly round: number }) {
    this.#store = store;
    this.#self = self;
    this.#round = round;
  }

  /** The next contribution, which stays the next one until `take`; `undefined` where there is none so far. */
  next(): OwnWork | undefined {
    for (const stored of this.#found.length === 0 ? storedChain(this.#store) : [])
      while (this.#found.length === 0 && this.#read(stored));
    return this.#found[0];
  }

  /** Returns whether the run had further entries. */
  #read({ run, runId, store, first, last }: StoredRun): boolean {
    // A peer that came late, or slept for long, lacks the rounds before.
    const from = Math.max(this.#round + 1, (runId === store.runId && store.firstHeight()) || first + 1);
    const entries =
      from > last
        ? []
        : (store.chainEntries ?? store.entries)(from, Math.min(entriesAtOnce, last - from + 1));
    for (const { height, bytes } of entries) {
      const tokens = readLedgerEntry(bytes, runId)
        .contributions.filter(({ author }) => author === this.#self)
        .reduce((sum, contribution) => sum + contribution.tokens, 0);
      if (tokens > 0) this.#found.push({ round: height, steps: Math.round(tokens / tokensPerStep(run)) });
      this.#round = height;
    }
    return entries.length > 0;
  }

  take(): void {
    this.#found.shift();
  }
}
