import { halfPrecision } from '@murmuration/base';
import { decodeBfloat16 } from './bfloat16.ts';

/** A way to store values, in blocks of which each can be read by itself. */
export interface Storage {
  readonly name: string;
  readonly blockValues: number;
  readonly blockBytes: number;
  /** Reads whole blocks. */
  decode(bytes: Uint8Array, values: Float32Array): void;
}

/** Files have the lower byte first, and so does every processor that Node.js runs on but IBM's. */
export const halvesOf = (bytes: Uint8Array): Uint16Array =>
  new Uint16Array(bytes.buffer, bytes.byteOffset, bytes.length / 2);

export const float32: Storage = {
  name: 'float32',
  blockValues: 1,
  blockBytes: 4,
  decode(bytes, values) {
    values.set(new Float32Array(bytes.buffer, bytes.byteOffset, values.length));
  },
};

export const float16: Storage = {
  name: 'float16',
  blockValues: 1,
  blockBytes: 2,
  decode(bytes, values) {
    const numbers = halfPrecision();
    const halves = halvesOf(bytes);
    for (let index = 0; index < values.length; index++)
      values[index] = numbers[halves[index] as number] as number;
  },
};

/** The upper half of a `float32`. */
export const bfloat16: Storage = {
  name: 'bfloat16',
  blockValues: 1,
  blockBytes: 2,
  decode: decodeBfloat16,
};
