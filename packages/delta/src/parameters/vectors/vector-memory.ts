import { memoryBytesMax } from '../defaults.ts';
import { createArrayMemory } from './array-loops.ts';
import { createWasmMemory, type VectorMemory, wasmBytesFor } from './wasm-memory.ts';

/**
 * Allocates one vector per length. Where all fit into one WebAssembly memory, loops run on them in place. Larger ones
 * are ordinary arrays, of any size, that are copied through a small memory. Both give the same bits.
 */
export const createVectorMemory = (lengths: readonly number[]): VectorMemory =>
  wasmBytesFor(lengths) <= memoryBytesMax ? createWasmMemory(lengths) : createArrayMemory(lengths);
