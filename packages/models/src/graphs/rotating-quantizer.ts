/** Rotates the rows of a matrix by a Hadamard transform, and rounds each to 8 bits, in WebAssembly SIMD. */
import {
  add,
  addIntegers,
  binary,
  bitsOfBoth,
  type Code,
  constant,
  exclusiveOr,
  forEvery,
  get,
  instantiate,
  load,
  multiply,
  set,
  shiftLeft,
  shiftRight,
  simd,
  small,
  splat,
  store,
  subtract,
  type WasmFunction,
} from '@murmuration/base/wasm-code';

/** Channels that one rotation mixes. */
export const rotationLength = 64;
/** A byte is `zero` ± `most`. */
export const zero = 128;
export const most = 127;
/** Rows that are quantized at a time. Transposed, they fill a cache line. */
export const tileRows = 64;

const lanes = (values: Float32Array | Int32Array): Code => [...simd(0x0c), ...new Uint8Array(values.buffer)];
const shuffled = (value: Code, distance: number): Code =>
  binary([...simd(0x0d), ...Array.from({ length: 16 }, (_, byte) => byte ^ (4 * distance))])(value, value);
/** Magnitudes are ordered as their bits are, with NaN above all. */
const higher = binary(simd(0xb8));

/** The unnormalized transform of each block, in place. The largest magnitude of each lane goes to address 0. */
function rotate(): WasmFunction {
  const [blocks, from, to, largest, held] = [0, 1, 2, 3, 4];
  const vectors = Array.from({ length: rotationLength / 4 }, (_, index) => 5 + index);
  const advance = (pointer: number): Code => set(pointer, addIntegers(get(pointer), small(16)));
  const within = (vector: number, distance: number): Code => {
    const signs = lanes(Float32Array.from([0, 1, 2, 3], (lane) => (lane & distance ? -1 : 1)));
    return set(vector, add(multiply(get(vector), signs), shuffled(get(vector), distance)));
  };
  const between = (low: number, high: number): readonly Code[] => [
    set(held, subtract(get(low), get(high))),
    set(low, add(get(low), get(high))),
    set(high, get(held)),
  ];
  const block = [
    ...vectors.flatMap((each) => [
      set(each, load(get(from))),
      advance(from),
      within(each, 1),
      within(each, 2),
    ]),
    ...[1, 2, 4, 8].flatMap((distance) =>
      vectors.flatMap((each, index) => (index & distance ? [] : between(each, each + distance))),
    ),
    ...vectors.flatMap((each) => [
      store(get(to), get(each)),
      advance(to),
      set(largest, higher(get(largest), bitsOfBoth(get(each), lanes(new Int32Array(4).fill(0x7fff_ffff))))),
    ]),
  ];
  return {
    name: 'rotate',
    parameters: ['i32', 'i32'],
    results: [],
    locals: ['i32', 'v128', 'v128', ...vectors.map(() => 'v128' as const)],
    body: [set(to, get(from)), forEvery(1, blocks, [], block.flat()), store(small(0), get(largest))].flat(),
  };
}

/** Shifts a row's bytes into 32-bit words from above. After four rows, a word is four bytes of the transposed matrix. */
function round(): WasmFunction {
  const [count, from, to, factor] = [0, 1, 2, 3];
  // Adding 2²³ moves the nearest whole number into the lowest bits.
  const rounded = add(multiply(load(get(from)), splat(get(factor))), constant(2 ** 23 + zero));
  const words = exclusiveOr(shiftRight(load(get(to)), 8), shiftLeft(rounded, 24));
  return {
    name: 'round',
    parameters: ['i32', 'i32', 'i32', 'f32'],
    results: [],
    locals: [],
    body: forEvery(4, count, [from, to], store(get(to), words)),
  };
}

export interface RotatedMatrix {
  /** [inputs, outputs], with the inputs padded to whole rotations. */
  readonly bytes: Uint8Array;
  /** The largest magnitude of each output's rotated weights. */
  readonly ranges: Float32Array;
}

/** Stores up to `tileRows` rows [outputs, inputs] as the columns from `first` on. */
export type RotatingQuantizer = (rows: Float32Array, into: RotatedMatrix, first: number) => void;

export const paddedWidth = (inputs: number): number => rotationLength * Math.ceil(inputs / rotationLength);

export function createRotatingQuantizer(inputs: number): RotatingQuantizer {
  const width = paddedWidth(inputs);
  const [rowAt, wordsAt] = [16, 16 + 4 * width];
  const { memory, functions } = instantiate<{
    rotate(blocks: number, from: number): void;
    round(count: number, from: number, to: number, factor: number): void;
  }>([rotate(), round()], wordsAt + tileRows * width);
  const largest = new Float32Array(memory.buffer, 0, 4);
  const row = new Float32Array(memory.buffer, rowAt, width);
  const words = new Int32Array(memory.buffer, wordsAt);
  return (rows, { bytes, ranges }, first) => {
    const count = rows.length / inputs;
    for (let at = 0; at < count; at++) {
      row.fill(0, inputs).set(rows.subarray(at * inputs, (at + 1) * inputs));
      functions.rotate(width / rotationLength, rowAt);
      const range = Math.max(...largest);
      ranges[first + at] = range;
      functions.round(width, rowAt, wordsAt + 4 * width * (at >> 2), most / (range || 1));
    }
    transpose(words, bytes.subarray(first), { width, count, stride: ranges.length });
  };
}

function transpose(
  words: Int32Array,
  bytes: Uint8Array,
  { width, count, stride }: Readonly<Record<'width' | 'count' | 'stride', number>>,
): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const whole = count >> 2;
  for (let input = 0; input < width; input++) {
    const start = input * stride;
    for (let at = 0; at < whole; at++)
      view.setInt32(start + 4 * at, words[at * width + input] as number, true);
    for (let at = 4 * whole; at < count; at++)
      bytes[start + at] = (words[whole * width + input] as number) >> (8 * (4 + at - count));
  }
}
