/** bfloat16 to float32 in WebAssembly SIMD. In JavaScript it takes a third of the time that quantizing a model does. */
import {
  addIntegers,
  forEvery,
  get,
  instantiate,
  load,
  shiftLeft,
  simd,
  small,
  store,
  unary,
} from '@murmuration/base/wasm-code';

/** Values that are in the kernel's memory at a time. Their halves lie behind them. */
const batchLength = 4_096;
const halvesAt = 4 * batchLength;
const [lowerShorts, upperShorts] = [unary(simd(0xa9)), unary(simd(0xaa))];

type Decode = (bytes: Uint8Array, values: Float32Array) => void;

function createDecoder(): Decode {
  const [vectors, from, offset] = [0, 1, 2];
  const body = [lowerShorts, upperShorts].flatMap((shorts, half) =>
    store(
      addIntegers(addIntegers(get(offset), get(offset)), small(16 * half)),
      shiftLeft(shorts(load(get(from))), 16),
    ),
  );
  const { memory, functions } = instantiate<{ widen(vectors: number, from: number): void }>(
    [
      {
        name: 'widen',
        parameters: ['i32', 'i32'],
        results: [],
        locals: ['i32'],
        body: forEvery(1, vectors, [from, offset], body),
      },
    ],
    halvesAt + 2 * batchLength,
  );
  const [halves, widened] = [new Uint8Array(memory.buffer, halvesAt), new Float32Array(memory.buffer)];
  return (bytes, values) => {
    for (let first = 0; first < values.length; first += batchLength) {
      const count = Math.min(batchLength, values.length - first);
      halves.set(bytes.subarray(2 * first, 2 * (first + count)));
      functions.widen(Math.ceil(count / 8), halvesAt);
      values.set(widened.subarray(0, count), first);
    }
  };
}

let decode: Decode | undefined;

export const decodeBfloat16: Decode = (bytes, values) => {
  decode ??= createDecoder();
  decode(bytes, values);
};
