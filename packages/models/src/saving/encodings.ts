/** How files that others read store values; the counterparts of `files/storage`. */
import { halfMax, toHalf } from '@murmuration/base';
import * as storages from '../files/storage/storage.ts';

export interface Encoding extends Omit<storages.Storage, 'decode'> {
  /** The largest value that it holds. */
  readonly largest: number;
  /** Writes whole blocks. */
  encode(values: Float32Array, bytes: Uint8Array): void;
}

const float32: Encoding = {
  ...storages.float32,
  largest: Number.POSITIVE_INFINITY,
  encode(values, bytes) {
    new Float32Array(bytes.buffer, bytes.byteOffset, values.length).set(values);
  },
};

const float16: Encoding = {
  ...storages.float16,
  largest: halfMax,
  encode(values, bytes) {
    const halves = storages.halvesOf(bytes);
    for (let index = 0; index < values.length; index++) halves[index] = toHalf(values[index] as number);
  },
};

/** The upper half of a `float32`, the nearest one, ties to even. */
const bfloat16: Encoding = {
  ...storages.bfloat16,
  largest: Number.POSITIVE_INFINITY,
  encode(values, bytes) {
    const halves = storages.halvesOf(bytes);
    const words = new Uint32Array(values.buffer, values.byteOffset, values.length);
    for (let index = 0; index < words.length; index++) {
      const word = words[index] as number;
      halves[index] = (word + 0x7fff + ((word >>> 16) & 1)) >>> 16;
    }
  },
};

/** A factor of half precision and 32 integers of 8 bits. Reference: `quantize_row_q8_0_ref` in ggml-quants.c. */
const q8: Encoding = {
  name: 'q8_0',
  blockValues: 32,
  blockBytes: 34,
  largest: 127 * 65_504,
  encode(values, bytes) {
    for (let from = 0, at = 0; from < values.length; from += 32, at += 34) {
      let highest = 0;
      for (let index = from; index < from + 32; index++)
        highest = Math.max(highest, Math.abs(values[index] as number));
      const factor = toHalf(highest / 127);
      bytes[at] = factor;
      bytes[at + 1] = factor >>> 8;
      const inverse = highest === 0 ? 0 : 127 / highest;
      for (let index = 0; index < 32; index++) {
        const scaled = (values[from + index] as number) * inverse;
        bytes[at + 2 + index] = scaled < 0 ? -Math.round(-scaled) : Math.round(scaled);
      }
    }
  },
};

/** By name. */
export const encodings = { float32, bfloat16, float16, q8_0: q8 } as const satisfies Readonly<
  Record<string, Encoding>
>;
