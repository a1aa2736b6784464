/**
 * The loops of `chunk-reader.ts` that visit every sent value. A shard's bytes lie in reverse order, so that a
 * little-endian load returns the next bits, most significant first. A cursor counts bits from the shard's first byte.
 */
import type { Code, WasmFunction } from '@murmuration/base/wasm-code';
import { chunkLength, shardLength } from '../defaults.ts';
import { deltaBytesMax } from '../header.ts';
import {
  advance,
  defineFunction,
  doWhile,
  element,
  i8x16,
  i32,
  i32x4,
  i64,
  ifElse,
  returning,
  set,
  v128,
  whileDo,
} from './instructions.ts';
import { keepKernel, layOut } from './kernel-memory.ts';

/** A chunk that runs past the end of the bytes is refused after it is read: less than this past it. */
const overrunBytes = chunkLength;
const shardBytesMax = deltaBytesMax(shardLength, { k: chunkLength, bits: 8 });

export const riceLayout = layOut({
  /** `riceReciprocal` by count. */
  reciprocals: 4 * (chunkLength + 1),
  /** After a gap that is too long: the index, and the cursor. */
  fault: 8,
  reversed: overrunBytes + shardBytesMax,
  bytes: shardBytesMax + 16,
  indices: 4 * shardLength,
  values: 4 * (shardLength + 16),
});
const { at } = riceLayout;

interface Rice {
  /** Fills `reversed` from the first `count` of `bytes`. */
  reverse(count: number): void;
  /**
   * Reads the codes of `writeIndices` for `count` ≥ 1 positions among `count + free`, from `base` on, into `indices`
   * from `sent` on. Returns the next cursor, or −1 with a `fault`.
   */
  readIndices(cursor: number, count: number, free: number, base: number, sent: number): number;
  /** Reads `count` signs of one magnitude, given by its bits, into `values` from `sent` on. */
  readSigns(cursor: number, count: number, magnitude: number, sent: number): void;
}

const reverse = (): WasmFunction =>
  defineFunction('reverse', { parameters: { count: 'i32' }, locals: { done: 'i32' } }, ({ count, done }) => [
    whileDo(i32.ltU(done, count), [
      v128.store(
        i32.sub(at.bytes - 16, done),
        i8x16.swizzle(v128.load(done, at.bytes), v128.const(0x0c0d0e0f, 0x08090a0b, 0x04050607, 0x00010203)),
      ),
      advance(done, 16),
    ]),
  ]);

/** An i32 that begins with the 25 bits at a cursor. */
const peek = (cursor: Code): Code =>
  i32.shl(i32.load(i32.sub(at.bytes - 4, i32.shrU(cursor, 3))), i32.and(cursor, 7));
const leadingOnes = (word: Code): Code => i32.clz(i32.xor(word, -1));
/** A code with a smaller quotient lies in one `peek`, since a Rice parameter is at most 11. */
const shortQuotients = 14;

const readIndices = (): WasmFunction =>
  defineFunction(
    'readIndices',
    {
      parameters: { cursor: 'i32', count: 'i32', free: 'i32', next: 'i32', out: 'i32' },
      locals: { parameter: 'i32', word: 'i32', quotient: 'i32', quotientMax: 'i32', ones: 'i32', gap: 'i32' },
      result: 'i32',
    },
    ({ cursor, count, free, next, out, parameter, word, quotient, quotientMax, ones, gap }) => {
      const product = i64.mul(
        i64.extendU(element(count, free, 1)),
        i64.load32U(i32.shl(count, 2), at.reciprocals),
      );
      /** The quotient, and the low bits that follow the first bit of `rest`. */
      const gapOf = (rest: Code): Code =>
        i32.or(i32.shl(quotient, parameter), i32.shrU(rest, i32.sub(31, parameter)));
      const readShort = [
        set(gap, gapOf(i32.shl(word, quotient))),
        advance(cursor, i32.add(i32.add(parameter, 1), quotient)),
      ];
      const readAny = [
        set(quotient, 0),
        doWhile(
          [
            set(ones, leadingOnes(i32.and(peek(cursor), -256))),
            ifElse(i32.ltU(i32.sub(quotientMax, quotient), ones), [
              set(ones, i32.sub(quotientMax, quotient)),
            ]),
            advance(quotient, ones),
            advance(cursor, ones),
          ],
          i32.eq(ones, 24),
        ),
        advance(cursor, i32.ltU(quotient, quotientMax)),
        set(gap, gapOf(i32.shrU(peek(cursor), 1))),
        advance(cursor, parameter),
        ifElse(i32.ltU(free, gap), [
          i32.store(at.fault, i32.add(next, gap)),
          i32.store(at.fault, cursor, 4),
          returning(-1),
        ]),
      ];
      return [
        set(out, element(at.indices, out, 2)),
        doWhile(
          [
            set(parameter, i32.sub(32, i32.clz(i32.wrap(i64.shrU(product, i64.const(32)))))),
            set(word, peek(cursor)),
            set(quotient, leadingOnes(word)),
            set(quotientMax, i32.shrU(free, parameter)),
            ifElse(
              i32.and(i32.ltU(quotient, quotientMax), i32.ltU(quotient, shortQuotients)),
              readShort,
              readAny,
            ),
            set(free, i32.sub(free, gap)),
            advance(next, gap),
            i32.store(out, next),
            advance(next, 1),
            advance(out, 4),
            advance(count, -1),
          ],
          count,
        ),
        cursor,
      ];
    },
  );

const readSigns = (): WasmFunction =>
  defineFunction(
    'readSigns',
    { parameters: { cursor: 'i32', count: 'i32', magnitude: 'i32', out: 'i32' }, locals: { signs: 'v128' } },
    ({ cursor, count, magnitude, out, signs }) => {
      const storeFour = (first: number): Code => {
        const shifted = i32x4.mul(signs, v128.const(1 << first, 2 << first, 4 << first, 8 << first));
        return v128.store(
          out,
          v128.or(v128.and(shifted, i32x4.splat(1 << 31)), i32x4.splat(magnitude)),
          4 * first,
        );
      };
      return [
        set(out, element(at.values, out, 2)),
        doWhile(
          [
            set(signs, i32x4.splat(peek(cursor))),
            ...[0, 4, 8, 12].map(storeFour),
            advance(out, 64),
            advance(cursor, 16),
            advance(count, -16),
          ],
          i32.ltS(0, count),
        ),
      ];
    },
  );

export const riceKernel = keepKernel<Rice>(() => [reverse(), readIndices(), readSigns()]);
