import type { CheckpointTensor } from '../../checkpoint.ts';
import { stretchBytes } from '../../defaults.ts';
import { cutError, damagedError, type FileBytes, withFile } from './file-bytes.ts';
import type { Storage } from './storage.ts';

/** Where a file has a tensor. */
export interface Place {
  readonly name: string;
  readonly shape: readonly number[];
  readonly storage: Storage;
  /** Its first byte. */
  readonly from: number;
}

export interface StoredTensor extends CheckpointTensor {
  /** The values of so many of its storage's blocks from the `first`, or of as many as there are. */
  readBlocks(first: number, count: number): Float32Array;
}

/**
 * A tensor of a file that is open now, and again whenever the tensor is read.
 *
 * @throws CheckpointError `bad-checkpoint` unless the file has all of it
 */
export function storedTensor({ path, size }: FileBytes, { name, shape, storage, from }: Place): StoredTensor {
  const isSize = (length: number): boolean => Number.isSafeInteger(length) && length >= 0;
  const count = shape.reduce((product, length) => product * length, 1);
  const blocks = count / storage.blockValues;
  const rowIsWhole = (shape.at(-1) ?? 1) % storage.blockValues === 0;
  if (!shape.every(isSize) || !isSize(blocks) || !isSize(from) || !rowIsWhole)
    throw damagedError(path, `${name} has the invalid shape [${shape}] at byte ${from}`);
  const end = from + blocks * storage.blockBytes;
  if (end > size) throw cutError(path, end, size);
  const readRange = (first: number, into: Float32Array): void =>
    withFile(path, (file) =>
      readValues(file, from + (first / storage.blockValues) * storage.blockBytes, into, storage),
    );
  function readBlocks(first: number, wanted: number): Float32Array {
    const values = new Float32Array(Math.min(wanted, blocks - first) * storage.blockValues);
    readRange(first * storage.blockValues, values);
    return values;
  }
  return { shape, storage: storage.name, read: () => readBlocks(0, blocks), readBlocks, readRange };
}

let buffer: Uint8Array | undefined;

function readValues(file: FileBytes, from: number, values: Float32Array, storage: Storage): void {
  const { blockValues, blockBytes } = storage;
  const blocks = values.length / blockValues;
  const step = Math.floor(stretchBytes / blockBytes);
  buffer ??= new Uint8Array(stretchBytes);
  for (let block = 0; block < blocks; block += step) {
    const count = Math.min(step, blocks - block);
    const bytes = buffer.subarray(0, count * blockBytes);
    file.read(from + block * blockBytes, bytes);
    storage.decode(bytes, values.subarray(block * blockValues, (block + count) * blockValues));
  }
}
