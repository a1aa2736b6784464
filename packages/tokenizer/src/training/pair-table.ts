import { grown } from '../grown.ts';

/** Numbers pairs of tokens, in the order in which they are first seen. */
export class PairTable {
  /** By the number of a pair. */
  left: Int32Array<ArrayBuffer> = new Int32Array(1 << 16);
  right: Int32Array<ArrayBuffer> = new Int32Array(1 << 16);
  size = 0;
  /** Open addressing: the number of a pair + 1, or 0. At least half of the slots are free. */
  #slots: Int32Array<ArrayBuffer> = new Int32Array(1 << 17);

  numberOf(left: number, right: number): number {
    const slot = this.#slotOf(left, right);
    const found = this.#slots[slot]!;
    if (found !== 0) return found - 1;
    this.left[this.size] = left;
    this.right[this.size] = right;
    this.size += 1;
    this.#slots[slot] = this.size;
    if (this.size === this.left.length) this.#grow();
    return this.size - 1;
  }

  #slotOf(left: number, right: number): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash(left, right) & mask; ; slot = (slot + 1) & mask) {
      const pair = this.#slots[slot]! - 1;
      if (pair < 0 || (this.left[pair] === left && this.right[pair] === right)) return slot;
    }
  }

  #grow(): void {
    this.left = grown(this.left);
    this.right = grown(this.right);
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let pair = 0; pair < this.size; pair += 1) {
      this.#slots[this.#slotOf(this.left[pair]!, this.right[pair]!)] = pair + 1;
    }
  }
}

/** Multiplies by 2³² / φ, as Knuth does, and lets the upper bits into the lower ones. */
function hash(left: number, right: number): number {
  const mixed = Math.imul(Math.imul(left, 0x9e3779b1) + right, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}
