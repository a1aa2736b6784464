import { hour } from '@murmuration/base';

const day = 24 * hour;

/** Of all large writes of a peer together. */
const timeShareMax = 0.02;

/**
 * How a peer's large writes share its budget. The run demands snapshots, so their share is not enforced: it sets
 * `snapshotEvery` of a new run. Beside a trainer, the engine saves 12 bytes per parameter and the trainer 8.
 */
export const writeShares = {
  checkpoints: 0.5,
  checkpointsBesideTrainer: 0.3,
  trainer: 0.2,
  snapshots: 0.3,
  bestState: 0.1,
  /** Available at once: a short fine-tuning improves at each measurement. */
  firstBestStates: 0.1,
} as const;

export interface WriteBudgetInit {
  /** Bytes a day, of the whole peer. */
  readonly dailyWrites: number;
  /** One of `writeShares`. */
  readonly share: number;
  /** Unused budget accumulates for this long, and is available at the start. */
  readonly burstMs: number;
  readonly now?: () => number;
}

/** A token bucket over bytes and time: each write is followed by the pause that keeps both within their share. */
export class WriteBudget {
  readonly #init: WriteBudgetInit;
  readonly #now: () => number;
  #paidUntilMs = Number.NEGATIVE_INFINITY;

  constructor(init: WriteBudgetInit) {
    this.#init = init;
    this.#now = init.now ?? (() => performance.now());
  }

  get allowsWrite(): boolean {
    return this.#now() >= this.#paidUntilMs;
  }

  /** Returns the interval at which such writes can follow each other. The next one is never further away. */
  charge(bytes: number, tookMs: number): number {
    const { dailyWrites, share, burstMs } = this.#init;
    const intervalMs = Math.max((day * bytes) / dailyWrites, tookMs / timeShareMax) / share;
    const now = this.#now();
    this.#paidUntilMs = Math.min(now, Math.max(this.#paidUntilMs, now - burstMs)) + intervalMs;
    return intervalMs;
  }
}
