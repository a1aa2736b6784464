import { createHash } from 'node:crypto';
import { closeSync, statSync } from 'node:fs';
import {
  type Cid,
  EngineError,
  GiB,
  type NamedBlob,
  nameBlob,
  nameVector as nameWith,
  vectorBytes,
} from '@murmuration/base';
import { diskError } from './disk-error.ts';
import { openWhenFree } from './held-files.ts';
import { invalidStateFile } from './invalid-state-file.ts';
import { readInto } from './read-into.ts';
import { saveFile } from './save-file.ts';

/** SHA-256 by the platform, several times as fast as portable code. */
export const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

/** The name of a parameter vector, by the platform's hash. */
export const nameVector = (vector: Float32Array): NamedBlob => nameWith(vector, sha256);

/**
 * Reads a file that must have so many bytes, and this name as a blob. Throws `EngineError` `bad-snapshot` for other
 * bytes, before it makes room for them, and `disk` when there is nothing to read.
 */
export function readNamed(path: string, length: number, name: Cid): Uint8Array<ArrayBuffer> {
  let bytes: Uint8Array<ArrayBuffer>;
  try {
    const { size } = statSync(path);
    if (size !== length) throw invalidStateFile(path, `${length} bytes`, `${size}`);
    bytes = new Uint8Array(length);
    const file = openWhenFree(path, 'r');
    try {
      const read = readInto(file, bytes, 0);
      if (read < length) throw invalidStateFile(path, `${length} bytes`, `${read}`);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    throw error instanceof EngineError ? error : diskError(error, 'read', path);
  }
  const { cid } = nameBlob(bytes, sha256);
  if (cid !== name) throw invalidStateFile(path, `the state ${name}`, cid);
  return bytes;
}

/** Reads a vector of `length` values that must have this name. Throws as `readNamed`. */
export function readVector(path: string, length: number, name: Cid): Float32Array {
  return new Float32Array(readNamed(path, length * Float32Array.BYTES_PER_ELEMENT, name).buffer);
}

/** Writes what `readVector` reads. One write takes less than 2 GiB. */
export function saveVector(path: string, parameters: Float32Array): void {
  const bytes = vectorBytes(parameters);
  saveFile(
    path,
    Array.from({ length: Math.ceil(bytes.length / GiB) }, (_, at) =>
      bytes.subarray(at * GiB, (at + 1) * GiB),
    ),
  );
}
