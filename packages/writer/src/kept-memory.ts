import { spareTokens } from './defaults.ts';

/**
 * Keys and values of some texts, in buffers with room for more: onnxruntime writes new ones behind the old. Those of one
 * text lie together, so that it can be read alone.
 */
export interface KeptShape {
  /** Names as `N.key` and `N.value`, with heads and their width. A recurrent state has so many `rows` at any length. */
  readonly parts: readonly {
    readonly name: string;
    readonly heads: number;
    readonly rows?: number;
    readonly width: number;
  }[];
  readonly texts: number;
}

interface Buffer {
  readonly name: string;
  readonly shape: readonly [number, number, number, number];
  readonly values: Float32Array;
}

export class KeptMemory {
  readonly #shape: KeptShape;
  readonly #roomMax: number;
  #room = 0;
  #buffers: readonly Buffer[] = [];

  constructor(shape: KeptShape, roomMax: number) {
    this.#shape = shape;
    this.#roomMax = roomMax;
  }

  /** Makes room for so many tokens of each text; what is there stays. */
  reserve(tokens: number): void {
    if (tokens <= this.#room) return;
    const room = Math.max(tokens, Math.min(this.#roomMax, Math.max(tokens + spareTokens, 2 * this.#room)));
    const before = this.#room;
    const { parts, texts } = this.#shape;
    this.#buffers = parts.map(({ name, heads, rows, width }, at): Buffer => {
      if (rows !== undefined)
        return (
          this.#buffers[at] ?? {
            name,
            shape: [texts, heads, rows, width],
            values: new Float32Array(texts * heads * rows * width),
          }
        );
      const values = new Float32Array(texts * heads * room * width);
      const old = this.#buffers[at]?.values;
      const size = before * width;
      for (let row = 0; old && row < texts * heads; row++)
        values.set(old.subarray(row * size, (row + 1) * size), row * room * width);
      return { name, shape: [texts, heads, room, width], values };
    });
    this.#room = room;
  }

  /** The buffers of all texts, or the part that one has. */
  buffersOf(text?: number): readonly Buffer[] {
    if (text === undefined) return this.#buffers;
    return this.#buffers.map(({ name, shape: [texts, ...rest], values }) => {
      const size = values.length / texts;
      return { name, shape: [1, ...rest], values: values.subarray(text * size, (text + 1) * size) };
    });
  }
}
