/** Vectors in files, which are read and written a shard at a time. */
import { closeSync, fstatSync, ftruncateSync, mkdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type Cid, vectorBytes } from '@murmuration/base';
import {
  type FileVector,
  nameOfVector,
  type ShardPlatform,
  type ShardRunner,
  type Vector,
} from '@murmuration/delta';
import { diskError, invalidStateFile, openWhenFree, readInto, removeFile, sha256 } from '@murmuration/system';
import { pieceBytes } from '../defaults.ts';

const valueBytes = Float32Array.BYTES_PER_ELEMENT;

/** Its reads and writes throw `EngineError` `disk`, `disk-full`. */
export const nodePlatform: ShardPlatform = {
  hash: sha256,
  // `fill` is a plain memcpy also where `set` and `Buffer.copy` are not.
  copy: (from, to) => void Buffer.from(to.buffer, to.byteOffset, to.byteLength).fill(vectorBytes(from)),
  read({ descriptor, path }, start, into) {
    try {
      if (readInto(descriptor, vectorBytes(into), start * valueBytes) < into.byteLength)
        throw new Error(`the file ends before value ${start + into.length}`);
    } catch (error) {
      throw diskError(error, 'read', path);
    }
  },
  write({ descriptor, path }, start, values) {
    const bytes = vectorBytes(values);
    try {
      for (let at = 0; at < bytes.length;)
        at += writeSync(descriptor, bytes, at, bytes.length - at, start * valueBytes + at);
    } catch (error) {
      throw diskError(error, 'write', path);
    }
  },
};

/**
 * Zeros in a file that lives as long as this process: it loses its name at once, so that no crash leaves it behind.
 * Throws `EngineError` `disk`, `disk-full`.
 */
export function createFileVector(directory: string, length: number): FileVector {
  const path = join(directory, 'parameters.tmp');
  try {
    mkdirSync(directory, { recursive: true });
    const descriptor = openWhenFree(path, 'w+', 0o600);
    removeFile(path);
    ftruncateSync(descriptor, length * valueBytes);
    return { descriptor, path, length };
  } catch (error) {
    throw diskError(error, 'create', path);
  }
}

/**
 * Opens a file that must have `length` values and the name `tensors`, until `use` returns. Throws `EngineError`
 * `bad-snapshot` for other bytes, and `disk` when there is nothing to read.
 */
export function withNamedFile(
  runner: ShardRunner,
  { path, length, tensors }: { readonly path: string; readonly length: number; readonly tensors: Cid },
  use: (values: FileVector) => void,
): void {
  let descriptor: number;
  try {
    descriptor = openWhenFree(path, 'r');
  } catch (error) {
    throw diskError(error, 'read', path);
  }
  try {
    const { size } = fstatSync(descriptor);
    if (size !== length * valueBytes) throw invalidStateFile(path, `${length * valueBytes} bytes`, `${size}`);
    const { cid } = nameOfVector(runner, { descriptor, path, length });
    if (cid !== tensors) throw invalidStateFile(path, `the state ${tensors}`, cid);
    use({ descriptor, path, length });
  } finally {
    closeSync(descriptor);
  }
}

/** The bytes of a vector in pieces, each valid until the next one is asked for. */
export function* bytesOfVector(vector: Vector | Uint32Array): Generator<Uint8Array> {
  const step = pieceBytes / valueBytes;
  const scratch = new Float32Array('descriptor' in vector ? Math.min(step, vector.length) : 0);
  for (let start = 0; start < vector.length; start += step) {
    if (!('descriptor' in vector)) {
      yield vectorBytes(vector.subarray(start, start + step));
      continue;
    }
    const piece = scratch.subarray(0, vector.length - start);
    nodePlatform.read(vector, start, piece);
    yield vectorBytes(piece);
  }
}

/** Overwrites a vector from `start` on. */
export function writeValues(vector: Vector, start: number, values: Float32Array): void {
  if (vector instanceof Float32Array) vector.set(values, start);
  else nodePlatform.write(vector, start, values);
}
