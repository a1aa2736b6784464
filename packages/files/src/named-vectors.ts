import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { type Cid, EngineError, type NamedBlob, nameBlob, nameVector as nameWith } from '@murmuration/base';
import { diskError } from './disk-error.ts';

/** SHA-256 by the platform, several times as fast as portable code. */
export const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

/** The name of a parameter vector, by the platform's hash. */
export const nameVector = (vector: Float32Array): NamedBlob => nameWith(vector, sha256);

/** Fills bytes from the beginning of a file, without another copy of them in memory. */
function readInto(
  path: string,
  bytes: Uint8Array,
  bad: (expected: string, got: string) => EngineError,
): void {
  const file = openSync(path, 'r');
  try {
    for (let at = 0; at < bytes.length; ) {
      const count = readSync(file, bytes, at, bytes.length - at, at);
      if (count === 0) throw bad(`${bytes.length} bytes`, `${at}`);
      at += count;
    }
  } finally {
    closeSync(file);
  }
}

/**
 * Reads a file that must have so many bytes, and this name as a blob. Throws `EngineError` `bad-snapshot` for other
 * bytes, before it makes room for them, and `disk` when there is nothing to read.
 */
export function readNamed(path: string, length: number, name: Cid): Uint8Array<ArrayBuffer> {
  const bad = (expected: string, got: string): EngineError =>
    new EngineError(`The state file ${path} is invalid: expected ${expected}, got ${got}.`, {
      code: 'bad-snapshot',
      path,
      expected,
      got,
    });
  let bytes: Uint8Array<ArrayBuffer>;
  try {
    const { size } = statSync(path);
    if (size !== length) throw bad(`${length} bytes`, `${size}`);
    bytes = new Uint8Array(length);
    readInto(path, bytes, bad);
  } catch (error) {
    throw error instanceof EngineError ? error : diskError(error, 'read', path);
  }
  const { cid } = nameBlob(bytes, sha256);
  if (cid !== name) throw bad(`the state ${name}`, cid);
  return bytes;
}

/** Reads a vector of `length` values that must have this name. Throws as `readNamed`. */
export function readVector(path: string, length: number, name: Cid): Float32Array {
  return new Float32Array(readNamed(path, length * Float32Array.BYTES_PER_ELEMENT, name).buffer);
}
