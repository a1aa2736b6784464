import { grown } from '../grown.ts';
import type { PairTable } from './pair-table.ts';

/** Pairs, the heaviest first, and of the same weight the one with the earlier tokens: a binary heap. */
export class PairQueue {
  readonly #pairs: PairTable;
  #heap = new Int32Array(2 ** 16);
  #size = 0;
  /** By pair. */
  #weights = new Float64Array(2 ** 16);

  constructor(pairs: PairTable) {
    this.#pairs = pairs;
  }

  push(pair: number, weight: number): void {
    if (this.#size === this.#heap.length) this.#heap = grown(this.#heap);
    while (pair >= this.#weights.length) this.#weights = grown(this.#weights);
    this.#weights[pair] = weight;
    let at = this.#size;
    this.#size += 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#isBefore(pair, this.#heap[parent]!)) break;
      this.#heap[at] = this.#heap[parent]!;
      at = parent;
    }
    this.#heap[at] = pair;
  }

  pop(): { readonly pair: number; readonly weight: number } | undefined {
    if (this.#size === 0) return undefined;
    const pair = this.#heap[0]!;
    this.#size -= 1;
    const last = this.#heap[this.#size]!;
    let at = 0;
    for (let child = 1; child < this.#size; child = 2 * at + 1) {
      if (child + 1 < this.#size && this.#isBefore(this.#heap[child + 1]!, this.#heap[child]!)) child += 1;
      if (!this.#isBefore(this.#heap[child]!, last)) break;
      this.#heap[at] = this.#heap[child]!;
      at = child;
    }
    this.#heap[at] = last;
    return { pair, weight: this.#weights[pair]! };
  }

  #isBefore(pair: number, other: number): boolean {
    const { left, right } = this.#pairs;
    const order =
      this.#weights[other]! - this.#weights[pair]! ||
      left[pair]! - left[other]! ||
      right[pair]! - right[other]!;
    return order < 0;
  }
}
