import { readFileSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import {
  blobChunkBytes,
  chunkCount,
  chunkLength,
  digestAt,
  type NamedBlob,
  nameChunks,
} from '@murmuration/base';
import type { IndexedFile } from './blob-index.ts';
import { hashSliceBytes, syncReadBytesMax } from './defaults.ts';
import { storeErrorOf } from './errors.ts';
import { hashBytes } from './identity.ts';

/** File gone, or a sector that cannot be read: as good as rotten. */
export const isLost = (error: unknown): boolean =>
  ['ENOENT', 'EIO'].includes((error as { code?: string } | undefined)?.code ?? '');

/** The whole file, every chunk of it hashed and compared; `undefined` if it is gone, cut, longer or changed. */
export async function readWhole(file: IndexedFile, digests: Uint8Array): Promise<Uint8Array | undefined> {
  if (file.size <= syncReadBytesMax) return readSmall(file, digests);
  const bytes = new Uint8Array(file.size);
  const intact = await withFile(file.path, async (handle) => {
    if ((await handle.stat()).size !== file.size) return false;
    for (let position = 0; position < chunkCount(file.size); position++)
      if (!(await readInto(handle, chunkIn(bytes, position), position, digestAt(digests, position))))
        return false;
    return true;
  });
  return intact ? bytes : undefined;
}

/** One chunk of a file, hashed and compared; `undefined` if the file is gone, cut or changed there. */
export async function readChunk(
  file: IndexedFile,
  position: number,
  digest: Uint8Array,
): Promise<Uint8Array | undefined> {
  const bytes = new Uint8Array(chunkLength(file.size, position));
  const intact = await withFile(file.path, (handle) => readInto(handle, bytes, position, digest));
  return intact ? bytes : undefined;
}

/** Names a blob in memory; the event loop gets its turn between slices. */
export async function nameInSlices(bytes: Uint8Array): Promise<NamedBlob> {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at === 0 || at < bytes.length; at += blobChunkBytes) {
    chunks.push(hashBytes(bytes.subarray(at, at + blobChunkBytes)));
    if (at > 0 && at % hashSliceBytes === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  return nameChunks({ size: bytes.length, chunks }, hashBytes);
}

const chunkIn = (bytes: Uint8Array, position: number): Uint8Array =>
  bytes.subarray(position * blobChunkBytes, (position + 1) * blobChunkBytes);

const hasDigest = (bytes: Uint8Array, digest: Uint8Array): boolean =>
  hashBytes(bytes).every((byte, index) => byte === digest[index]);

function readSmall({ path, size }: IndexedFile, digest: Uint8Array): Uint8Array | undefined {
  try {
    if (statSync(path).size !== size) return undefined;
    const bytes = new Uint8Array(readFileSync(path));
    return hasDigest(bytes, digest) ? bytes : undefined;
  } catch (error) {
    if (isLost(error)) return undefined;
    throw storeErrorOf(error, path);
  }
}

async function readInto(
  handle: FileHandle,
  bytes: Uint8Array,
  position: number,
  digest: Uint8Array,
): Promise<boolean> {
  const { bytesRead } = await handle.read(bytes, 0, bytes.length, position * blobChunkBytes);
  return bytesRead === bytes.length && hasDigest(bytes, digest);
}

async function withFile(path: string, check: (handle: FileHandle) => Promise<boolean>): Promise<boolean> {
  try {
    await using handle = await open(path, 'r');
    return await check(handle);
  } catch (error) {
    if (isLost(error)) return false;
    throw storeErrorOf(error, path);
  }
}
