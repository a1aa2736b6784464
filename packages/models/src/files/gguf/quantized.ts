/**
 * Weights in few bits, as llama.cpp stores them: blocks of 32 values that share a factor, or blocks of 256 (the K
 * kinds) whose groups have small factors of their own. Reference: `dequantize_row_*` in ggml-quants.c.
 */
import { halfPrecision } from '@murmuration/base';
import type { Storage } from '../storage/storage.ts';

/** Reads the block at `at` to the values from `to` on; `half` reads a number of half precision. */
type ReadBlock = (
  bytes: Uint8Array,
  at: number,
  values: Float32Array,
  to: number,
  half: (at: number) => number,
) => void;

function quantized(name: string, blockValues: number, blockBytes: number, readBlock: ReadBlock): Storage {
  return {
    name,
    blockValues,
    blockBytes,
    decode(bytes, values) {
      const numbers = halfPrecision();
      const half = (at: number): number =>
        numbers[(bytes[at] as number) | ((bytes[at + 1] as number) << 8)] as number;
      for (let at = 0, to = 0; to < values.length; at += blockBytes, to += blockValues)
        readBlock(bytes, at, values, to, half);
    },
  };
}

const signed = (byte: number): number => (byte << 24) >> 24;

/** Leaves every number as it is, zeros with a sign, too. */
const noMinimum = -0;

/** Four bits for each value: the lower half of a byte belongs to the first 16, the upper one to the others. */
const read4: (offset: number, hasMinimum: boolean) => ReadBlock =
  (offset, hasMinimum) => (bytes, at, values, to, half) => {
    const factor = half(at);
    const minimum = hasMinimum ? half(at + 2) : noMinimum;
    const from = at + (hasMinimum ? 4 : 2);
    for (let index = 0; index < 16; index++) {
      const pair = bytes[from + index] as number;
      values[to + index] = factor * ((pair & 15) - offset) + minimum;
      values[to + index + 16] = factor * ((pair >> 4) - offset) + minimum;
    }
  };

/** The same with a fifth bit for each value, which stand together before the others. */
const read5: (offset: number, hasMinimum: boolean) => ReadBlock =
  (offset, hasMinimum) => (bytes, at, values, to, half) => {
    const factor = half(at);
    const minimum = hasMinimum ? half(at + 2) : noMinimum;
    const highs = at + (hasMinimum ? 4 : 2);
    const high = (index: number): number =>
      (((bytes[highs + (index >> 3)] as number) >> (index & 7)) & 1) << 4;
    for (let index = 0; index < 16; index++) {
      const pair = bytes[highs + 4 + index] as number;
      values[to + index] = factor * (((pair & 15) | high(index)) - offset) + minimum;
      values[to + index + 16] = factor * (((pair >> 4) | high(index + 16)) - offset) + minimum;
    }
  };

const read8: ReadBlock = (bytes, at, values, to, half) => {
  const factor = half(at);
  for (let index = 0; index < 32; index++)
    values[to + index] = factor * signed(bytes[at + 2 + index] as number);
};

/** 16 groups of 16 with a factor and a minimum in four bits each. */
const read2K: ReadBlock = (bytes, at, values, to, half) => {
  const factor = half(at + 80);
  const minimum = half(at + 82);
  for (let group = 0; group < 16; group++) {
    const scale = bytes[at + group] as number;
    const groupFactor = factor * (scale & 15);
    const groupMinimum = minimum * (scale >> 4);
    const from = at + 16 + (group >> 3) * 32 + (group & 1) * 16;
    const shift = group & 6;
    for (let index = 0; index < 16; index++)
      values[to + group * 16 + index] =
        groupFactor * (((bytes[from + index] as number) >> shift) & 3) - groupMinimum;
  }
};

/** 16 groups of 16 with a factor in six bits; the third bit of the values stands before the others. */
const read3K: ReadBlock = (bytes, at, values, to, half) => {
  const factor = half(at + 108);
  for (let group = 0; group < 16; group++) {
    const low = ((bytes[at + 96 + (group & 7)] as number) >> (group < 8 ? 0 : 4)) & 15;
    const high = ((bytes[at + 104 + (group & 3)] as number) >> ((group >> 2) * 2)) & 3;
    const groupFactor = factor * ((low | (high << 4)) - 32);
    const highs = at + (group & 1) * 16;
    const lows = at + 32 + (group >> 3) * 32 + (group & 1) * 16;
    for (let index = 0; index < 16; index++) {
      const isHigh = ((bytes[highs + index] as number) >> (group >> 1)) & 1;
      const value = (((bytes[lows + index] as number) >> (group & 6)) & 3) - (isHigh ? 0 : 4);
      values[to + group * 16 + index] = groupFactor * value;
    }
  }
};

/** 8 groups of 32 with a factor and a minimum in six bits each, packed in 12 bytes; with a fifth bit or without. */
const read45K: (hasFifth: boolean) => ReadBlock = (hasFifth) => (bytes, at, values, to, half) => {
  const factor = half(at);
  const minimum = half(at + 2);
  const scales = at + 4;
  const highs = at + 16;
  const lows = hasFifth ? at + 48 : at + 16;
  for (let group = 0; group < 8; group++) {
    const first = bytes[scales + group] as number;
    const second = bytes[scales + group + 4] as number;
    const before = group < 4 ? 0 : (bytes[scales + group - 4] as number);
    const scale = group < 4 ? first & 63 : (second & 15) | ((before >> 6) << 4);
    const least = group < 4 ? second & 63 : (second >> 4) | ((first >> 6) << 4);
    const groupFactor = factor * scale;
    const groupMinimum = minimum * least;
    const from = lows + (group >> 1) * 32;
    const shift = (group & 1) * 4;
    for (let index = 0; index < 32; index++) {
      const fifth = hasFifth ? (((bytes[highs + index] as number) >> group) & 1) << 4 : 0;
      const value = (((bytes[from + index] as number) >> shift) & 15) | fifth;
      values[to + group * 32 + index] = groupFactor * value - groupMinimum;
    }
  }
};

/** 16 groups of 16 with a factor in eight bits; two of the six bits stand behind the others. */
const read6K: ReadBlock = (bytes, at, values, to, half) => {
  const factor = half(at + 208);
  for (let group = 0; group < 16; group++) {
    const groupFactor = factor * signed(bytes[at + 192 + group] as number);
    const lows = at + (group >> 3) * 64 + (group & 3) * 16;
    const lowShift = group & 4;
    const highs = at + 128 + (group >> 3) * 32 + (group & 1) * 16;
    const highShift = group & 6;
    for (let index = 0; index < 16; index++) {
      const low = ((bytes[lows + index] as number) >> lowShift) & 15;
      const high = ((bytes[highs + index] as number) >> highShift) & 3;
      values[to + group * 16 + index] = groupFactor * ((low | (high << 4)) - 32);
    }
  }
};

/** By their numbers in the format. */
export const quantizedStorages: ReadonlyMap<number, Storage> = new Map([
  [2, quantized('Q4_0', 32, 18, read4(8, false))],
  [3, quantized('Q4_1', 32, 20, read4(0, true))],
  [6, quantized('Q5_0', 32, 22, read5(16, false))],
  [7, quantized('Q5_1', 32, 24, read5(0, true))],
  [8, quantized('Q8_0', 32, 34, read8)],
  [10, quantized('Q2_K', 256, 84, read2K)],
  [11, quantized('Q3_K', 256, 110, read3K)],
  [12, quantized('Q4_K', 256, 144, read45K(false))],
  [13, quantized('Q5_K', 256, 176, read45K(true))],
  [14, quantized('Q6_K', 256, 210, read6K)],
]);
