/** In WebAssembly SIMD, since founding a run checks every weight. */
import {
  absolute,
  forEvery,
  get,
  higherIntegers,
  instantiate,
  load,
  set,
  small,
  store,
} from '@murmuration/base/wasm-code';

/** Values that are in the kernel's memory at a time. */
const batchLength = 4_096;

function createSearch(): (values: Float32Array) => number {
  const [vectors, from, lanes] = [0, 1, 2];
  const body = [
    ...forEvery(1, vectors, [from], set(lanes, higherIntegers(get(lanes), absolute(load(get(from)))))),
    ...store(small(0), get(lanes)),
  ];
  const { memory, functions } = instantiate<{ search(vectors: number): void }>(
    [{ name: 'search', parameters: ['i32'], results: [], locals: ['i32', 'v128'], body }],
    4 * batchLength,
  );
  const given = new Float32Array(memory.buffer, 0, batchLength);
  return (values) => {
    let largest = 0;
    for (let first = 0; first < values.length; first += batchLength) {
      const batch = values.subarray(first, first + batchLength);
      given.fill(0, batch.length).set(batch);
      functions.search(Math.ceil(batch.length / 4));
      for (let lane = 0; lane < 4; lane++) largest = Math.max(largest, given[lane] as number);
    }
    return largest;
  };
}

let search: ReturnType<typeof createSearch> | undefined;

/** The largest absolute value; NaN if there is one. */
export function largestMagnitude(values: Float32Array): number {
  search ??= createSearch();
  return search(values);
}
