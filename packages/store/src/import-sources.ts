import { mkdir, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type BlobManifest, type Cid, nameChunks } from '@murmuration/base';
import { removeFile } from '@murmuration/system';
import { type HashOptions, importBlob } from './blob-files.ts';
import { type BlobSource, hashedSlices } from './blob-source.ts';
import { temporarySuffix } from './durable-file.ts';
import { storeErrorOf } from './errors.ts';
import { hashBytes } from './identity.ts';

export interface ImportedSource extends BlobSource {
  /** Only its name is wanted. */
  readonly isDiscarded?: boolean;
  /** It is stored only if this is its name. */
  readonly expected?: Cid;
}

/** Hashes a blob, and on the way writes it to `path`, if there is one. */
async function stream(
  source: BlobSource,
  path: string | undefined,
  onSlice: (bytes: number) => void,
): Promise<BlobManifest> {
  const fail = (error: unknown): never => {
    throw storeErrorOf(error, path as string);
  };
  if (path !== undefined) await mkdir(dirname(path), { recursive: true }).catch(fail);
  const file = path === undefined ? undefined : await open(path, 'w', 0o600).catch(fail);
  try {
    const slices = hashedSlices(source);
    for (;;) {
      const { done, value } = slices.next();
      if (done) return value;
      await (file?.writeFile(value).catch(fail) ?? new Promise((resume) => setImmediate(resume)));
      onSlice(value.length);
    }
  } finally {
    await file?.close();
  }
}

/**
 * Streams blobs into the store with a few megabytes in memory, pins them and returns their names. None is stored before
 * all are written. Throws `StoreError`, and what a source throws.
 */
export async function importSources(
  store: Parameters<typeof importBlob>[0] & { readonly directory: string },
  sources: readonly ImportedSource[],
  { signal, onProgress }: HashOptions = {},
): Promise<readonly Cid[]> {
  // In the folder of blobs, where the next start removes what a crash has left.
  const paths = sources.map(({ isDiscarded }, index) =>
    isDiscarded ? undefined : join(store.directory, 'blobs', `source-${index}${temporarySuffix}`),
  );
  const total = sources.reduce((sum, { bytes }) => sum + bytes, 0);
  let done = 0;
  const onSlice = (bytes: number): void => {
    signal?.throwIfAborted();
    done += bytes;
    onProgress?.(done, total);
  };
  try {
    const manifests: BlobManifest[] = [];
    for (const [index, source] of sources.entries())
      manifests.push(await stream(source, paths[index], onSlice));
    const names = manifests.map((manifest) => nameChunks(manifest, hashBytes).cid);
    for (const [index, path] of paths.entries())
      if (path !== undefined && (sources[index]?.expected ?? names[index]) === names[index])
        await importBlob(store, { path, manifest: manifests[index] });
    return names;
  } finally {
    for (const path of paths) if (path !== undefined) removeFile(path);
  }
}
