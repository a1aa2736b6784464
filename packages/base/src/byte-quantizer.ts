/**
 * 8-bit quantization in blocks of 32 values, in WebAssembly SIMD. It computes in float64, so it gives the bits that the
 * same formula gives in JavaScript.
 */
import {
  addDoubles,
  addIntegers,
  binary,
  bitsOfBoth,
  type Code,
  exclusiveOr,
  forEvery,
  get,
  higherIntegers,
  instantiate,
  leb,
  lowerDoubles,
  narrow,
  pick,
  set,
  simd,
  small,
  splatByte,
  toShorts,
  unary,
  type WasmFunction,
} from './wasm-code.ts';

const blockLength = 32;
/** Blocks that are in the kernels' memory at a time. */
const batchBlocks = 256;
const batchLength = batchBlocks * blockLength;
/** Byte offsets. A block has a slot of 16 bytes: its largest magnitude as float32, and from byte 8 on its operand. */
const [valuesAt, numbersAt, slotsAt] = [0, 4 * batchLength, 5 * batchLength];

const repeated = (lanes: Float64Array | Int32Array | Int8Array): Code => [
  ...simd(0x0c),
  ...new Uint8Array(lanes.buffer),
];
/** A constant in both float64 lanes. */
export const doubles = (value: number): Code => repeated(Float64Array.of(value, value));

const access = (opcode: number, offset: number, ...operands: readonly Code[]): Code => [
  ...operands.flat(),
  ...simd(opcode),
  0,
  ...leb(offset),
];
const [loadAll, loadPair, loadRepeated, storeAll] = [0x00, 0x5d, 0x0a, 0x0b];
const higherBytes = binary(simd(0x78));
const [floorDoubles, multiplyIntegers] = [unary(simd(0x75)), binary([0x6c])];

const [count, flipped, slot, held] = [0, 1, 2, 3];
const [from, to] = [multiplyIntegers(get(slot), small(8)), addIntegers(get(slot), get(slot))];
const kernel = (name: string, body: readonly Code[]): WasmFunction => ({
  name,
  parameters: ['i32', 'i32'],
  results: [],
  locals: ['i32', 'v128'],
  body: forEvery(1, count, [slot], body.flat()),
});

/** Magnitudes are ordered as their bits are, with NaN above all. */
function findLargest(): WasmFunction {
  const magnitudes = Array.from({ length: blockLength / 4 }, (_, vector) =>
    bitsOfBoth(access(loadAll, valuesAt + 16 * vector, from), repeated(new Int32Array(4).fill(0x7fff_ffff))),
  );
  return kernel('findLargest', [
    set(held, magnitudes.reduce(higherIntegers)),
    ...[pick(2, 3, 0, 1), pick(1, 0, 3, 2)].map((swap) =>
      set(held, higherIntegers(get(held), swap(get(held), get(held)))),
    ),
    access(storeAll, slotsAt, get(slot), get(held)),
  ]);
}

function round({ place, origin }: ByteFormula): WasmFunction {
  // Adding 1.5 · 2⁵² moves a whole number into the lower half of its lane.
  const two = (at: number): Code =>
    addDoubles(
      floorDoubles(place(lowerDoubles(access(loadPair, valuesAt + 4 * at, from)), get(held))),
      doubles(1.5 * 2 ** 52 - origin),
    );
  const four = (at: number): Code => pick(0, 2, 4, 6)(two(at), two(at + 2));
  const eight = (at: number): Code => toShorts(four(at), four(at + 4));
  const sixteen = (at: number): Code =>
    higherBytes(narrow(eight(at), eight(at + 8)), repeated(new Int8Array(16).fill(-127)));
  return kernel('round', [
    set(held, access(loadRepeated, slotsAt + 8, get(slot))),
    ...[0, 16].map((at) =>
      access(storeAll, numbersAt + at, to, exclusiveOr(sixteen(at), splatByte(get(flipped)))),
    ),
  ]);
}

/** A value becomes ⌊place⌋ − origin, limited to ±127. */
export interface ByteFormula {
  /** Of two values and their block's operand, in float64 lanes. */
  place(values: Code, operand: Code): Code;
  readonly origin: number;
}

/** Quantizes whole blocks; unsigned bytes get 128 added. A block's `largest` magnitude is NaN if one of its values is. */
export type ByteQuantizer = (
  values: Float32Array,
  into: Int8Array | Uint8Array,
  operandOf: (largest: number, block: number) => number,
) => void;

export function createByteQuantizer(formula: ByteFormula): ByteQuantizer {
  const { memory, functions } = instantiate<{
    findLargest(blocks: number): void;
    round(blocks: number, flipped: number): void;
  }>([findLargest(), round(formula)], slotsAt + 16 * batchBlocks);
  const given = new Float32Array(memory.buffer, valuesAt);
  const numbers = new Uint8Array(memory.buffer, numbersAt);
  const largest = new Float32Array(memory.buffer, slotsAt);
  const operands = new Float64Array(memory.buffer, slotsAt + 8);
  return (values, into, operandOf) => {
    for (let first = 0; first * blockLength < values.length; first += batchBlocks) {
      const batch = values.subarray(first * blockLength, first * blockLength + batchLength);
      const blocks = Math.floor(batch.length / blockLength);
      given.set(batch);
      functions.findLargest(blocks);
      for (let block = 0; block < blocks; block++)
        operands[2 * block] = operandOf(largest[4 * block] as number, first + block);
      functions.round(blocks, into instanceof Uint8Array ? 128 : 0);
      into.set(numbers.subarray(0, blocks * blockLength), first * blockLength);
    }
  };
}
