/**
 * The KV cache: a slot for each text, all with the same room. onnxruntime writes new keys and values behind the old, and
 * takes any range of slots without a copy.
 */

/** Named as `N.key` and `N.value`, with heads and their width. A recurrent state has so many `rows` at any length. */
export interface KeptPart {
  readonly name: string;
  readonly heads: number;
  readonly rows?: number;
  readonly width: number;
}

interface Buffer {
  readonly name: string;
  readonly shape: readonly [number, number, number, number];
  readonly values: Float32Array;
}

export const slotBytes = (parts: readonly KeptPart[], room: number): number =>
  parts.reduce((sum, { heads, rows = room, width }) => sum + 4 * heads * rows * width, 0);

export class KeptMemory {
  readonly slots: number;
  /** Tokens of each slot. */
  readonly room: number;
  readonly #parts: readonly KeptPart[];
  readonly #values: readonly Float32Array[];

  constructor(parts: readonly KeptPart[], slots: number, room: number) {
    this.slots = slots;
    this.room = room;
    this.#parts = parts;
    this.#values = parts.map(
      ({ heads, rows = room, width }) => new Float32Array(slots * heads * rows * width),
    );
  }

  /** Fills a slot with the first tokens of another. A recurrent state is copied whole, or cleared for no tokens. */
  copy(slot: number, source: KeptMemory, sourceSlot: number, tokens: number): void {
    for (const [at, { heads, rows, width }] of this.#parts.entries()) {
      const [into, values] = [this.#values[at] as Float32Array, source.#values[at] as Float32Array];
      const length = (rows ?? tokens) * width;
      for (let head = 0; head < heads; head++) {
        const from = (sourceSlot * heads + head) * (rows ?? source.room) * width;
        const to = (slot * heads + head) * (rows ?? this.room) * width;
        if (tokens === 0) into.fill(0, to, to + length);
        else into.set(values.subarray(from, from + length), to);
      }
    }
  }

  buffersOf(first: number, count: number): readonly Buffer[] {
    return this.#parts.map(({ name, heads, rows = this.room, width }, at) => {
      const size = heads * rows * width;
      const values = (this.#values[at] as Float32Array).subarray(first * size, (first + count) * size);
      return { name, shape: [count, heads, rows, width], values };
    });
  }
}
