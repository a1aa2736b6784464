import type { Code } from '@murmuration/base/wasm-code';
import { advance, doWhile, element, i8x16, i32, i64, set } from './instructions.ts';

/** Positions written per 64 bits without a test, since a mispredicted branch costs more (Langdale & Lemire 2019). */
export const listSlack = 6;

/** The locals that `listBits` needs; `found` counts the listed positions, and `base` is the position of the next flag. */
export const listLocals = { found: 'i32', base: 'i32', next: 'i32', bits: 'i64' } as const;

/**
 * Appends to the int32 array at `list` the positions of those of the next 64 flags that are set. `flags` gives each 16
 * of them as the top bits of bytes. Up to `listSlack` entries after the last are overwritten.
 */
export function listBits(
  { found, base, next, bits }: Readonly<Record<keyof typeof listLocals, Code>>,
  list: number,
  flags: (quarter: number) => Code,
): Code {
  const quarters = [0, 1, 2, 3].map((quarter) =>
    i64.shl(i64.extendU(i8x16.bitmask(flags(quarter))), i64.const(16 * quarter)),
  );
  const listOne = (index: number): Code[] => [
    i32.store(next, i32.add(base, i32.wrap(i64.ctz(bits))), 4 * index),
    set(bits, i64.and(bits, i64.sub(bits, i64.const(1)))),
  ];
  return [
    set(
      bits,
      quarters.reduce((low, high) => i64.or(low, high)),
    ),
    set(next, element(list, found, 2)),
    advance(found, i32.wrap(i64.popcnt(bits))),
    doWhile(
      [
        ...Array.from({ length: listSlack }, (_, index) => listOne(index)).flat(),
        advance(next, 4 * listSlack),
      ],
      i64.ne(bits, i64.const(0)),
    ),
    advance(base, 64),
  ].flat();
}
