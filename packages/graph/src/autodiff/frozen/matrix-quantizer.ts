/**
 * Rotates and quantizes a matrix for `integer-products.ts`, in WebAssembly SIMD. Every engine does that for the whole model
 * before its first step. Lanes are neighbouring columns of the result, so none depends on another.
 *
 * AVX2 adds each two neighbouring products in 16 bits and saturates, so the sum of such two weights must be within ±127,
 * too (±128 after rounding, and 255 · 128 < 2¹⁵).
 */
import {
  absolute,
  add,
  addIntegers,
  binary,
  type Code,
  constant,
  forEvery,
  get,
  higherIntegers,
  instantiate,
  load,
  multiply,
  narrow,
  pick,
  set,
  simd,
  small,
  store,
  subtract,
  toShorts,
  type WasmFunction,
} from '@murmuration/base/wasm-code';
import { rotationLength } from '../defaults.ts';
import type { FrozenValues } from './frozen-weights.ts';
import { type IntegerMatrix, most, tiny } from './integer-products.ts';

const range = (count: number, step = 1): readonly number[] =>
  Array.from({ length: count / step }, (_, index) => index * step);

/** Parameters, then locals. `column` points to a value for each column; `rows` is the first of a block's vectors. */
const [count, source, target, column, sourceStride, targetStride, at, held, rows] = [
  0, 1, 2, 3, 4, 5, 6, 7, 8,
];
type Kernel = (count: number, source: number, target: number, column: number, ...strides: number[]) => void;

const kernel = (name: string, pointers: readonly number[], body: readonly Code[]): WasmFunction => ({
  name,
  parameters: range(at).map(() => 'i32'),
  results: [],
  locals: ['i32', ...range(1 + rotationLength).map(() => 'v128' as const)],
  body: forEvery(1, count, pointers, body.flat()),
});

const advance = (pointer: number, bytes: Code = small(16)): Code =>
  set(pointer, addIntegers(get(pointer), bytes));

/** Replaces each two rows at this distance by two combinations of them. */
const butterflies = (distance: number, first: typeof add, second: typeof add): readonly Code[] =>
  range(rotationLength)
    .filter((row) => (row & distance) === 0)
    .flatMap((row) => {
      const [a, b] = [rows + row, rows + row + distance];
      return [set(held, first(get(a), get(b))), set(b, second(get(a), get(b))), set(a, get(held))];
    });

const loadRows = (): readonly Code[] => [
  set(at, get(source)),
  ...range(rotationLength).flatMap((row) => [set(rows + row, load(get(at))), advance(at, get(sourceStride))]),
  advance(source),
];

const loadColumns = (): readonly Code[] => [
  ...range(4).flatMap((lane) => [
    set(at, get(source)),
    ...range(rotationLength, 4).flatMap((row) => [set(rows + row + lane, load(get(at))), advance(at)]),
    advance(source, get(sourceStride)),
  ]),
  // Transposes each 4 × 4 values.
  ...butterflies(2, pick(0, 4, 1, 5), pick(2, 6, 3, 7)),
  ...butterflies(1, pick(0, 4, 1, 5), pick(2, 6, 3, 7)),
];

/** The Walsh–Hadamard transform of a block of rows, unscaled, and each column's largest value or sum of two neighbours. */
function rotate(name: string, loads: readonly Code[]): WasmFunction {
  const limited = range(rotationLength, 2).flatMap((row) => {
    const [a, b] = [get(rows + row), get(rows + row + 1)];
    return [a, b, add(a, b)].map(absolute);
  });
  return kernel(
    name,
    [target, column],
    [
      ...loads,
      ...range(Math.log2(rotationLength)).flatMap((stage) => butterflies(2 ** stage, add, subtract)),
      set(at, get(target)),
      ...range(rotationLength).flatMap((row) => [
        store(get(at), get(rows + row)),
        advance(at, get(targetStride)),
      ]),
      store(get(column), limited.reduce(higherIntegers, load(get(column)))),
    ],
  );
}

/** A row times its columns' factors, as bytes. Adding 1.5 · 2²³ moves the nearest whole number into a lane's low bits. */
function round(): WasmFunction {
  const [shift, subtractIntegers] = [constant(1.5 * 2 ** 23), binary(simd(0xb1))];
  const four = subtractIntegers(add(multiply(load(get(source)), load(get(column))), shift), shift);
  const eight = (first: number): Code => toShorts(get(rows + first), get(rows + first + 1));
  return kernel(
    'round',
    [target],
    [
      ...range(4).flatMap((index) => [set(rows + index, four), advance(source), advance(column)]),
      store(get(target), narrow(eight(0), eight(2))),
    ],
  );
}

/** Columns in whole vectors of bytes. An odd number of those spreads a block's rows over the processor's cache sets. */
const widthOf = ({ to }: IntegerMatrix): number => 16 * (Math.ceil(to / 16) | 1);

/** Yields each matrix with the values of its inputs `numbers` and `scales`. A weight is read once for both of its matrices. */
export function* quantizedMatrices(
  matrices: readonly IntegerMatrix[],
  frozen: FrozenValues,
): Generator<{ readonly matrix: IntegerMatrix; readonly numbers: Int8Array; readonly scales: Float32Array }> {
  if (matrices.length === 0) return;
  // The memory has the weight, the rotated matrix, and a value for each column.
  const rotatedAt = 4 * Math.max(...matrices.map((matrix) => matrix.from * widthOf(matrix)));
  const columnsAt = 2 * rotatedAt;
  const { memory, functions } = instantiate<Record<'plain' | 'transposed' | 'round', Kernel>>(
    [rotate('plain', loadRows()), rotate('transposed', loadColumns()), round()],
    columnsAt + 4 * Math.max(...matrices.map(widthOf)),
  );
  // In one piece, since V8 collects all garbage after each 64 MB of new arrays.
  let free = new Int8Array(matrices.reduce((sum, { from, to }) => sum + from * to, 0));
  for (const [name, alike] of Map.groupBy(matrices, ({ weight }) => weight.name))
    for (const matrix of alike) {
      const { from, to, transposed } = matrix;
      if (matrix === alike[0]) {
        const room = new Float32Array(memory.buffer, 0, from * to);
        room.set(frozen.tensor(name, room));
      }
      const [vectors, stride] = [Math.ceil(to / 4), 4 * widthOf(matrix)];
      const columns = new Float32Array(memory.buffer, columnsAt, to).fill(tiny);
      for (let row = 0; row < from; row += rotationLength) {
        const block = rotatedAt + row * stride;
        if (transposed) functions.transposed(vectors, 4 * row, block, columnsAt, 4 * from, stride);
        else functions.plain(vectors, 4 * row * to, block, columnsAt, 4 * to, stride);
      }
      const scales = columns.map((largest) => largest / most / Math.sqrt(rotationLength));
      columns.set(columns.map((largest) => most / largest));
      // In place: bytes never overtake the values that they are made of.
      for (let row = 0; row < from; row++)
        functions.round(Math.ceil(to / 16), rotatedAt + row * stride, rotatedAt + row * to, columnsAt);
      const numbers = free.subarray(0, from * to);
      free = free.subarray(numbers.length);
      numbers.set(new Int8Array(memory.buffer, rotatedAt, numbers.length));
      yield { matrix, scales, numbers };
    }
}
