import { closeSync, fstatSync } from 'node:fs';
import { blobChunkBytes, type Cid, chunkCount, EngineError, nameChunks } from '@murmuration/base';
import { diskError } from './disk-error.ts';
import { openWhenFree } from './held-files.ts';
import { invalidStateFile } from './invalid-state-file.ts';
import { readNamed, sha256 } from './named-vectors.ts';
import { readInto } from './read-into.ts';

/** A blob in a file, which is read only on demand. All methods throw `EngineError` `bad-snapshot`, `disk`. */
export interface NamedFile {
  readonly length: number;
  /** Its path, after the file has been hashed once. */
  verifiedPath(): string;
  readAll(): Uint8Array;
  /** The first call hashes the whole file, chunk by chunk. */
  read(offset: number, length: number): Uint8Array;
}

function withFile<Result>(path: string, use: (file: number) => Result): Result {
  let file: number | undefined;
  try {
    file = openWhenFree(path, 'r');
    return use(file);
  } catch (error) {
    throw error instanceof EngineError ? error : diskError(error, 'read', path);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Checks only the file's length. Throws `EngineError` `bad-snapshot` for another one, `disk`. */
export function openNamed(path: string, length: number, name: Cid): NamedFile {
  const { size } = withFile(path, (file) => fstatSync(file));
  if (size !== length) throw invalidStateFile(path, `${length} bytes`, `${size}`);
  let isVerified = false;
  function fill(file: number, target: Uint8Array, offset: number): Uint8Array {
    const read = readInto(file, target, offset);
    if (read < target.length) throw invalidStateFile(path, `${length} bytes`, `${offset + read}`);
    return target;
  }
  function verifiedPath(): string {
    if (isVerified) return path;
    const chunk = new Uint8Array(blobChunkBytes);
    const offsets = Array.from({ length: chunkCount(length) }, (_, index) => index * blobChunkBytes);
    const chunks = withFile(path, (file) =>
      offsets.map((offset) => sha256(fill(file, chunk.subarray(0, length - offset), offset))),
    );
    const { cid } = nameChunks({ size: length, chunks }, sha256);
    if (cid !== name) throw invalidStateFile(path, `the state ${name}`, cid);
    isVerified = true;
    return path;
  }
  return {
    length,
    verifiedPath,
    readAll: () => readNamed(path, length, name),
    read: (offset, count) => withFile(verifiedPath(), (file) => fill(file, new Uint8Array(count), offset)),
  };
}
