/**
 * The loops of 4-bit quantization over one block, in WebAssembly SIMD: several times as fast as JavaScript. They compute
 * in float64 and add in the order of the values, so a run's blob does not depend on how the work is vectorized.
 */
import {
  addDoubles,
  binary,
  type Code,
  get,
  instantiate,
  leb,
  lowerDoubles,
  multiplyDoubles,
  set,
  simd,
  unary,
  type WasmFunction,
} from '@murmuration/base/wasm-code';
import { blockLength } from '../defaults.ts';

/** Grids that are tried at once, two in a vector. */
export const gridCount = 6;
/** Values that are in the kernels' memory at a time. */
export const batchLength = 8_192;

/** The parts of the memory, with their bytes. */
const sizes = {
  inverses: 8 * gridCount,
  offsets: 8 * gridCount,
  scales: 8 * gridCount,
  errors: 8 * gridCount,
  constants: 64,
  chosen: 32,
  extremes: 32,
  values: 4 * batchLength,
  numbers: batchLength,
} as const;
type Part = keyof typeof sizes;
const parts = Object.keys(sizes) as readonly Part[];
const startOf = (part: Part): number =>
  parts.slice(0, parts.indexOf(part)).reduce((sum, each) => sum + sizes[each], 0);

/** Adding the last one moves a small whole number into the lowest byte of its lane. */
const constants = [0, 15, 0.5, 2 ** 52];

const origin: Code = [0x41, 0];
const loading =
  (opcode: number) =>
  (pointer: Code, offset: number): Code => [...pointer, ...simd(opcode), 0, ...leb(offset)];
const [load, loadRepeated, loadPair] = [loading(0x00), loading(0x09), loading(0x5d)];
const read = (part: Part, vector: number = 0): Code => load(origin, startOf(part) + 16 * vector);
const write = (part: Part, vector: number, value: Code): Code => [
  ...origin,
  ...value,
  ...simd(0x0b),
  0,
  ...leb(startOf(part) + 16 * vector),
];
const writeByte = (pointer: Code, offset: number, value: Code, lane: number): Code => [
  ...pointer,
  ...value,
  ...simd(0x58),
  0,
  ...leb(offset),
  lane,
];
const [lower, higher] = [binary(simd(0xea)), binary(simd(0xeb))];
const [subtractDoubles, divideDoubles] = [binary(simd(0xf1)), binary(simd(0xf3))];
const [lowerDouble, higherDouble] = [binary(simd(0xf6)), binary(simd(0xf7))];
const floorDoubles = unary(simd(0x75));

const range = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);

/** Each function gets a block's offsets in `values` and `numbers`; its locals are vectors, which begin as zeros. */
const [from, to] = [get(0), get(1)];
const [zero, fifteen, half, shift, first, second, third, fourth, fifth] = [2, 3, 4, 5, 6, 7, 8, 9, 10];
const kernel = (name: string, body: readonly Code[]): WasmFunction => ({
  name,
  parameters: ['i32', 'i32'],
  results: [],
  locals: range(9).map(() => 'v128'),
  body: [...constants.map((_, index) => set(zero + index, read('constants', index))), ...body].flat(),
});

/** The whole number from 0 to 15 that is nearest to `place`. */
const nearest = (place: Code): Code =>
  floorDoubles(addDoubles(lowerDouble(get(fifteen), higherDouble(get(zero), place)), get(half)));

const findExtremes = kernel('findExtremes', [
  ...range(blockLength / 4).flatMap((vector) => [
    set(third, load(from, startOf('values') + 16 * vector)),
    set(first, lower(get(first), get(third))),
    set(second, higher(get(second), get(third))),
  ]),
  write('extremes', 0, get(first)),
  write('extremes', 1, get(second)),
]);

function findErrors(): WasmFunction {
  const [value, difference, sums] = [first, second, [third, fourth, fifth]];
  const addError = (sum: number, pair: number): readonly Code[] => {
    const number = nearest(
      addDoubles(multiplyDoubles(get(value), read('inverses', pair)), read('offsets', pair)),
    );
    const rounded = multiplyDoubles(read('scales', pair), subtractDoubles(number, read('offsets', pair)));
    return [
      set(difference, subtractDoubles(get(value), rounded)),
      set(sum, addDoubles(get(sum), multiplyDoubles(get(difference), get(difference)))),
    ];
  };
  return kernel('findErrors', [
    ...range(blockLength).flatMap((index) => [
      set(value, lowerDoubles(loadRepeated(from, startOf('values') + 4 * index))),
      ...sums.flatMap(addError),
    ]),
    ...sums.map((sum, pair) => write('errors', pair, get(sum))),
  ]);
}

const round = kernel('round', [
  set(first, read('chosen', 0)),
  set(second, read('chosen', 1)),
  ...range(blockLength / 2).flatMap((pair) => {
    const values = lowerDoubles(loadPair(from, startOf('values') + 8 * pair));
    return [
      set(third, addDoubles(nearest(addDoubles(divideDoubles(values, get(first)), get(second))), get(shift))),
      ...[0, 1].map((lane) => writeByte(to, startOf('numbers') + 2 * pair + lane, get(third), 8 * lane)),
    ];
  }),
]);

/** Of the block whose first value has the byte offset `from` in `values`, and the offset `to` in `numbers`. */
type BlockKernel = (from: number, to: number) => void;

interface BlockKernels {
  /** Writes `extremes`: four lows of at most 0, then four highs of at least 0. */
  readonly findExtremes: BlockKernel;
  /** Writes `errors`: Σ (value − what it becomes)² for each grid of `scales`, their `inverses`, and `offsets`. */
  readonly findErrors: BlockKernel;
  /** Writes `numbers`, on the grid of `chosen`: its scale twice, then its offset twice. */
  readonly round: BlockKernel;
}

export interface NibbleKernels
  extends BlockKernels,
    Readonly<Record<'inverses' | 'offsets' | 'scales' | 'errors' | 'chosen', Float64Array>> {
  readonly extremes: Float32Array;
  readonly values: Float32Array;
  readonly numbers: Uint8Array;
}

export function createNibbleKernels(): NibbleKernels {
  const { memory, functions } = instantiate<BlockKernels>(
    [findExtremes, findErrors(), round],
    startOf('numbers') + sizes.numbers,
  );
  const doubles = (part: Part): Float64Array =>
    new Float64Array(memory.buffer, startOf(part), sizes[part] / 8);
  const floats = (part: Part): Float32Array =>
    new Float32Array(memory.buffer, startOf(part), sizes[part] / 4);
  doubles('constants').set(constants.flatMap((each) => [each, each]));
  return {
    ...functions,
    inverses: doubles('inverses'),
    offsets: doubles('offsets'),
    scales: doubles('scales'),
    errors: doubles('errors'),
    chosen: doubles('chosen'),
    extremes: floats('extremes'),
    values: floats('values'),
    numbers: new Uint8Array(memory.buffer, startOf('numbers'), sizes.numbers),
  };
}
