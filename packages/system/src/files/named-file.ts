import { createHash } from 'node:crypto';
import { closeSync, fstatSync } from 'node:fs';
import {
  blobChunkBytes,
  type Cid,
  chunkCount,
  EngineError,
  type NamedBlob,
  nameBlob,
  nameChunks,
} from '@murmuration/base';
import { diskError } from './disk-error.ts';
import { openWhenFree } from './held-files.ts';
import { invalidStateFile } from './invalid-state-file.ts';
import { readInto } from './large-buffers.ts';

/** SHA-256 by the platform, several times as fast as portable code. */
export const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

/** A blob in a file, which is read only on demand. All methods throw `EngineError` `bad-snapshot`, `disk`. */
export interface NamedFile {
  readonly length: number;
  /** Its path, after the file has been hashed once. */
  verifiedPath(): string;
  readAll(): Uint8Array<ArrayBuffer>;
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
  function checkName({ cid }: NamedBlob): void {
    if (cid !== name) throw invalidStateFile(path, `the state ${name}`, cid);
  }
  function fill(file: number, target: Uint8Array<ArrayBuffer>, offset: number): Uint8Array<ArrayBuffer> {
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
    checkName(nameChunks({ size: length, chunks }, sha256));
    isVerified = true;
    return path;
  }
  return {
    length,
    verifiedPath,
    readAll() {
      const bytes = withFile(path, (file) => fill(file, new Uint8Array(length), 0));
      checkName(nameBlob(bytes, sha256));
      return bytes;
    },
    read: (offset, count) => withFile(verifiedPath(), (file) => fill(file, new Uint8Array(count), offset)),
  };
}
