import { type Cid, type NamedBlob, nameVector as nameWith, vectorBytes } from '@murmuration/base';
import { openNamed, sha256 } from './named-file.ts';
import { saveFile } from './save-file.ts';

/** The name of a parameter vector, by the platform's hash. */
export const nameVector = (vector: Float32Array): NamedBlob => nameWith(vector, sha256);

/**
 * Reads a file that must have so many bytes, and this name as a blob. Throws `EngineError` `bad-snapshot` for other
 * bytes, before it makes room for them, and `disk` when there is nothing to read.
 */
export const readNamed = (path: string, length: number, name: Cid): Uint8Array<ArrayBuffer> =>
  openNamed(path, length, name).readAll();

/** Reads a vector of `length` values that must have this name. Throws as `readNamed`. */
export function readVector(path: string, length: number, name: Cid): Float32Array {
  return new Float32Array(readNamed(path, length * Float32Array.BYTES_PER_ELEMENT, name).buffer);
}

/** Writes what `readVector` reads. */
export const saveVector = (path: string, parameters: Float32Array): void =>
  saveFile(path, vectorBytes(parameters));
