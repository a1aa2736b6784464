/**
 * The loops that combine several sparse vectors. A span of coordinates of all inputs is copied into the kernel's memory,
 * then worked on window by window, so that the tables by coordinate stay in the cache.
 */
import type { Code, WasmFunction } from '@murmuration/base/wasm-code';
import { aggregationSpan, aggregationWindow } from '../defaults.ts';
import { placeOf, type SparseDelta } from '../sparse-delta.ts';
import {
  advance,
  defineFunction,
  doWhile,
  element,
  f32,
  f64,
  f64x2,
  i32,
  i32x4,
  set,
  v128,
  whileDo,
} from './instructions.ts';
import { type Kernel, keepKernel, layOut } from './kernel-memory.ts';
import { listBits, listLocals, listSlack } from './list-bits.ts';

export const mergeLayout = layOut({
  /** By coordinate of a window: two float64, Σ of the weighted values and Σ of the weights; and whether it has any. */
  sums: 16 * aggregationWindow,
  used: aggregationWindow,
  /** By coordinate of a window: the pointer to its newest link, or 0. */
  newest: 4 * aggregationWindow,
  slots: 4 * (aggregationWindow + listSlack),
  /** The means of a span. */
  indices: 4 * aggregationSpan,
  values: 4 * aggregationSpan,
});
const { at } = mergeLayout;

/** A link has the pointer to the one before it at the same coordinate, its input's number, and its value as float64. */
export const linkBytes = 16;

/**
 * A `cursor` points to an input's next index, and its value lies `gap` bytes after that. `add` and `link` take the values
 * of the window that begins at `start`, and return the next cursor.
 */
interface Merging {
  add(cursor: number, gap: number, start: number, factor: number, weight: number): number;
  /** Appends the window's means to the first `count` of the span, and empties it. Returns the new count. */
  divide(start: number, divisorMin: number, count: number): number;
  /**
   * Adds to a float64 `row` the products of input `which` with itself and with the linked values, then links its own
   * from the pointer `links` on.
   */
  link(cursor: number, gap: number, start: number, which: number, row: number, links: number): number;
}

const inputParameters = { cursor: 'i32', gap: 'i32', start: 'i32' } as const;
const inputLocals = { slot: 'i32', following: 'i32', value: 'f64' } as const;

/** Runs `body` with the `slot` and the `value` of each entry. The next index is loaded before the body's stores. */
function forEachEntry(
  {
    cursor,
    gap,
    start,
    slot,
    following,
    value,
  }: Readonly<Record<keyof typeof inputParameters | keyof typeof inputLocals, Code>>,
  body: readonly Code[],
): Code {
  return [
    set(slot, i32.sub(i32.load(cursor), start)),
    whileDo(i32.ltU(slot, aggregationWindow), [
      set(value, f64.promote(f32.load(i32.add(cursor, gap)))),
      advance(cursor, 4),
      set(following, i32.sub(i32.load(cursor), start)),
      ...body,
      set(slot, following),
    ]),
  ].flat();
}

const addTo = (pointer: Code, value: Code, offset = 0): Code =>
  f64.store(pointer, f64.add(f64.load(pointer, offset), value), offset);

const add = (): WasmFunction =>
  defineFunction(
    'add',
    { parameters: { ...inputParameters, factor: 'f64', weight: 'f64' }, locals: inputLocals, result: 'i32' },
    (variables) => {
      const { cursor, slot, value, factor, weight } = variables;
      const sums = i32.shl(slot, 4);
      return [
        forEachEntry(variables, [
          addTo(sums, f64.mul(factor, value), at.sums),
          addTo(sums, weight, at.sums + 8),
          i32.store8(slot, -1, at.used),
        ]),
        cursor,
      ];
    },
  );

const divide = (): WasmFunction =>
  defineFunction(
    'divide',
    {
      parameters: { start: 'i32', divisorMin: 'f64', count: 'i32' },
      locals: { ...listLocals, slot: 'i32', following: 'i32', out: 'i32', sums: 'v128' },
      result: 'i32',
    },
    (variables) => {
      const { start, divisorMin, count, base, found, next, slot, following, out, sums } = variables;
      const zeros = i32x4.splat(0);
      const divisor = f64x2.extractLane(f64x2.pmax(f64x2.splat(divisorMin), sums), 1);
      return [
        doWhile(
          [
            listBits(variables, at.slots, (quarter) => v128.load(base, at.used + 16 * quarter)),
            ...[1, 2, 3, 4].map((quarter) => v128.store(base, zeros, at.used - 16 * quarter)),
          ],
          i32.ltU(base, aggregationWindow),
        ),
        set(next, at.slots),
        set(slot, i32.load(next)),
        set(out, i32.shl(count, 2)),
        advance(count, found),
        whileDo(i32.ltU(out, i32.shl(count, 2)), [
          advance(next, 4),
          set(following, i32.load(next)),
          set(sums, v128.load(i32.shl(slot, 4), at.sums)),
          v128.store(i32.shl(slot, 4), zeros, at.sums),
          i32.store(out, i32.add(start, slot), at.indices),
          f32.store(out, f32.demote(f64.div(f64x2.extractLane(sums, 0), divisor)), at.values),
          advance(out, 4),
          set(slot, following),
        ]),
        count,
      ];
    },
  );

const link = (): WasmFunction =>
  defineFunction(
    'link',
    {
      parameters: { ...inputParameters, which: 'i32', row: 'i32', links: 'i32' },
      locals: { ...inputLocals, other: 'i32', square: 'f64' },
      result: 'i32',
    },
    (variables) => {
      const { cursor, slot, value, which, row, links, other, square } = variables;
      return [
        set(square, f64.load(element(row, which, 3))),
        forEachEntry(variables, [
          set(square, f64.add(square, f64.mul(value, value))),
          set(other, i32.load(i32.shl(slot, 2), at.newest)),
          i32.store(i32.shl(slot, 2), links, at.newest),
          i32.store(links, other),
          i32.store(links, which, 4),
          f64.store(links, value, 8),
          advance(links, linkBytes),
          whileDo(other, [
            addTo(element(row, i32.load(other, 4), 3), f64.mul(value, f64.load(other, 8))),
            set(other, i32.load(other)),
          ]),
        ]),
        f64.store(element(row, which, 3), square),
        cursor,
      ];
    },
  );

const mergeKernel = keepKernel<Merging>(() => [add(), divide(), link()]);

/** A span of some inputs in the kernel's memory. */
export interface Span extends Kernel<Merging> {
  /** Each input's first cursor. */
  readonly cursors: number[];
  readonly gap: number;
  /** The pointer to the spare bytes, a multiple of 8. */
  readonly spare: number;
}

/** Copies the entries of the span that begins at `start`, with `spareBytes` after them; nothing if there are none. */
export function loadSpan(
  deltas: readonly SparseDelta[],
  start: number,
  spareBytes: (entries: number) => number = () => 0,
): Span | undefined {
  const parts = deltas.map(({ length, indices, values }) => {
    const [from, to] = [placeOf(indices, start), placeOf(indices, Math.min(length, start + aggregationSpan))];
    return { indices: indices.subarray(from, to), values: values.subarray(from, to) };
  });
  const entries = parts.reduce((sum, { indices }) => sum + indices.length, 0);
  if (entries === 0) return undefined;
  const room = entries + parts.length;
  const spare = mergeLayout.end + 8 * room;
  const { functions, buffer } = mergeKernel(spare + spareBytes(entries));
  const indices = new Uint32Array(buffer, mergeLayout.end, room);
  const values = new Float32Array(buffer, mergeLayout.end + 4 * room, room);
  let next = 0;
  const cursors = parts.map((part) => {
    const cursor = mergeLayout.end + 4 * next;
    indices.set(part.indices, next);
    values.set(part.values, next);
    next += part.indices.length;
    // An index in none of the span's windows ends the input.
    indices[next++] = start + aggregationSpan;
    return cursor;
  });
  return { functions, buffer, cursors, gap: 4 * room, spare };
}
