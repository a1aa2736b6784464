import { type PeerId, type RunConfig, tokensPerStep } from '@murmuration/base';
import { readLedgerEntry } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** One of a peer's contributions. */
export interface OwnWork {
  readonly round: number;
  /** Inner steps. */
  readonly steps: number;
}

type LedgerOnDisk = Pick<Store, 'entries' | 'firstHeight' | 'runId'>;

const entriesAtOnce = 64;

/** Reads what a peer has contributed, one after another, while the ledger grows. */
export class OwnWorkReader {
  readonly #store: LedgerOnDisk;
  readonly #self: PeerId;
  readonly #tokensPerStep: number;
  readonly #found: OwnWork[] = [];
  #round: number;

  /** Of the rounds after `round`. */
  constructor(
    store: LedgerOnDisk,
    { run, self, round }: { readonly run: RunConfig; readonly self: PeerId; readonly round: number },
  ) {
    this.#store = store;
    this.#self = self;
    this.#tokensPerStep = tokensPerStep(run);
    this.#round = round;
  }

  /** The next contribution, which stays the next one until `take`; `undefined` where there is none so far. */
  next(): OwnWork | undefined {
    while (this.#found.length === 0) {
      // A peer that came late, or slept for long, lacks the rounds before.
      const from = Math.max(this.#round + 1, this.#store.firstHeight() ?? 0);
      const entries = this.#store.entries(from, entriesAtOnce);
      if (entries.length === 0) return undefined;
      for (const { height, bytes } of entries) {
        const { contributions } = readLedgerEntry(bytes, this.#store.runId as NonNullable<Store['runId']>);
        const tokens = contributions
          .filter(({ author }) => author === this.#self)
          .reduce((sum, contribution) => sum + contribution.tokens, 0);
        if (tokens > 0) this.#found.push({ round: height, steps: Math.round(tokens / this.#tokensPerStep) });
        this.#round = height;
      }
    }
    return this.#found[0];
  }

  take(): void {
    this.#found.shift();
  }
}
