/** Blobs of any size that come from files. Nothing here holds more of a file than a few chunks. */
import { open } from 'node:fs/promises';
import {
  type BlobManifest,
  blobChunkBytes,
  type Cid,
  chunkCount,
  digestLength,
  nameChunks,
} from '@murmuration/base';
import { whenFree } from '@murmuration/system';
import type { Blobs } from './blobs.ts';
import { isLost } from './checked-read.ts';
import { hashReadBytes } from './defaults.ts';
import { StoreError, storeErrorOf } from './errors.ts';
import { hashBytes } from './identity.ts';

/** Follows and ends the hashing of a file. */
export interface HashOptions {
  /** Rejects with its reason. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((bytes: number, size: number) => void) | undefined;
}

/** The size and chunk digests of a file, for `nameChunks`. Throws `StoreError`. */
export async function hashFile(
  path: string,
  { signal }: Pick<HashOptions, 'signal'> = {},
): Promise<BlobManifest> {
  try {
    await using file = await whenFree(() => open(path, 'r'));
    const { size } = await file.stat();
    const digests = new Uint8Array(chunkCount(size) * digestLength);
    const slice = new Uint8Array(Math.min(size, hashReadBytes));
    for (let start = 0; start === 0 || start < size; start += hashReadBytes) {
      signal?.throwIfAborted();
      const length = Math.min(slice.length, size - start);
      const { bytesRead } = await file.read(slice, 0, length, start);
      if (bytesRead < length)
        throw new StoreError(`Cannot hash ${path}: it became shorter while it was read.`, {
          code: 'io',
          path,
        });
      for (let at = 0; at === 0 || at < length; at += blobChunkBytes) {
        const chunk = slice.subarray(at, Math.min(length, at + blobChunkBytes));
        digests.set(hashBytes(chunk), ((start + at) / blobChunkBytes) * digestLength);
      }
    }
    return { size, chunks: [digests] };
  } catch (error) {
    throw signal?.aborted ? error : storeErrorOf(error, path);
  }
}

/** A file that becomes a blob. */
export interface ImportInit extends Pick<HashOptions, 'signal'> {
  readonly path: string;
  /** Its size and digests, if whoever wrote it has computed them. Default: the file is hashed. */
  readonly manifest?: BlobManifest | undefined;
}

/**
 * Makes a file a pinned blob, such as the weights that a run begins with, and returns its name. The bytes are copied
 * only if the file is on another file system. Throws `StoreError`.
 *
 * @example
 * const cid = await importBlob(store, { path: 'frozen.bin' });
 * store.blobPath(cid); // where the file is now
 */
export async function importBlob(
  store: Pick<Blobs, 'pinBlob' | 'adoptSnapshot'>,
  init: ImportInit,
): Promise<Cid> {
  const manifest = init.manifest ?? (await hashFile(init.path, init));
  const { cid } = nameChunks(manifest, hashBytes);
  store.pinBlob(cid);
  await store.adoptSnapshot({ ...manifest, path: init.path, height: 0, tensors: cid });
  return cid;
}

/** Whether the store has an intact file of a blob or snapshot. A download or import replaces a damaged one. */
export async function verifyBlob(
  store: Pick<Blobs, 'blobPath'>,
  cid: Cid,
  options: Pick<HashOptions, 'signal'> = {},
): Promise<boolean> {
  const path = store.blobPath(cid);
  try {
    return path !== undefined && nameChunks(await hashFile(path, options), hashBytes).cid === cid;
  } catch (error) {
    if (error instanceof StoreError && isLost(error.cause)) return false;
    throw error;
  }
}
