/**
 * The loops of `select.ts` that visit every value of a chunk. They compare magnitudes as integers: the bits of
 * non-negative floats are in the order of their values.
 */
import type { Code, WasmFunction } from '@murmuration/base/wasm-code';
import { chunkLength } from '../defaults.ts';
import {
  advance,
  defineFunction,
  doWhile,
  element,
  i8x16,
  i16x8,
  i32,
  i32x4,
  set,
  v128,
} from './instructions.ts';
import { keepKernel, layOut } from './kernel-memory.ts';
import { listBits, listLocals, listSlack } from './list-bits.ts';

/** `countAbove` reads whole groups of so many values. */
export const countedTogether = 16;

export const scanLayout = layOut({
  chunk: 4 * chunkLength,
  maxima: chunkLength,
  indices: 4 * (chunkLength + listSlack),
  words: 4 * (chunkLength + countedTogether),
});
const { at } = scanLayout;

interface Scans {
  /** Writes `count` magnitudes to `maxima`, each the largest of four values that lie `count` apart; a multiple of 4. */
  foldMaxima(values: number, count: number): void;
  /** How many of `count` magnitudes are above a bound; a multiple of `countedTogether`. */
  countAbove(values: number, count: number, bound: number): number;
  /** Writes the rising positions of the chunk's magnitudes above a bound to `indices`, and returns their number. */
  listAbove(bound: number): number;
}

const quarters = [0, 1, 2, 3];
const magnitudeMask = i32x4.splat(0x7fffffff);

const foldMaxima = (): WasmFunction =>
  defineFunction(
    'foldMaxima',
    { parameters: { values: 'i32', count: 'i32' }, locals: { done: 'i32', mask: 'v128' } },
    ({ values, count, done, mask }) => {
      const offsets = [
        0,
        i32.shl(count, 2),
        i32.shl(count, 3),
        i32.add(i32.shl(count, 2), i32.shl(count, 3)),
      ];
      const magnitudes = offsets.map((offset) =>
        v128.and(v128.load(i32.add(i32.add(values, offset), done)), mask),
      );
      return [
        set(mask, magnitudeMask),
        doWhile(
          [
            v128.store(
              done,
              magnitudes.reduce((a, b) => i32x4.maxS(a, b)),
              at.maxima,
            ),
            advance(done, 16),
          ],
          i32.ltU(done, i32.shl(count, 2)),
        ),
      ];
    },
  );

/** −1 for each of the four values from the `group`-th four on that is above the bounds. */
const isAbove = (
  { values, mask, bounds }: Readonly<Record<'values' | 'mask' | 'bounds', Code>>,
  group: number,
): Code => i32x4.gtS(v128.and(v128.load(values, 16 * group), mask), bounds);

const countAbove = (): WasmFunction =>
  defineFunction(
    'countAbove',
    {
      parameters: { values: 'i32', count: 'i32', bound: 'i32' },
      locals: { end: 'i32', mask: 'v128', bounds: 'v128', negated: 'v128' },
      result: 'i32',
    },
    (variables) => {
      const { values, count, bound, end, mask, bounds, negated } = variables;
      const found = quarters.map((group) => isAbove(variables, group)).reduce((a, b) => i32x4.add(a, b));
      return [
        set(mask, magnitudeMask),
        set(bounds, i32x4.splat(bound)),
        set(end, element(values, count, 2)),
        doWhile([set(negated, i32x4.add(negated, found)), advance(values, 64)], i32.ltU(values, end)),
        i32.sub(
          0,
          quarters.map((lane) => i32x4.extractLane(negated, lane)).reduce((a, b) => i32.add(a, b)),
        ),
      ];
    },
  );

const listAbove = (): WasmFunction =>
  defineFunction(
    'listAbove',
    {
      parameters: { bound: 'i32' },
      locals: { ...listLocals, values: 'i32', mask: 'v128', bounds: 'v128' },
      result: 'i32',
    },
    (variables) => {
      const { bound, values, mask, bounds, base, found } = variables;
      const eight = (group: number): Code =>
        i16x8.narrowS(isAbove(variables, group), isAbove(variables, group + 1));
      const sixteen = (quarter: number): Code => i8x16.narrowS(eight(4 * quarter), eight(4 * quarter + 2));
      return [
        set(mask, magnitudeMask),
        set(bounds, i32x4.splat(bound)),
        set(values, at.chunk),
        doWhile([listBits(variables, at.indices, sixteen), advance(values, 256)], i32.ltU(base, chunkLength)),
        found,
      ];
    },
  );

export const scanKernel = keepKernel<Scans>(() => [foldMaxima(), countAbove(), listAbove()]);
