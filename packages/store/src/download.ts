/**
 * A state on its way here: `downloads/<CID>` has each chunk at its place, `downloads/<CID>.manifest` says which they
 * are. What is in the file is known by its hashes alone, so that a crash in the middle of a write loses that chunk.
 */
import { closeSync, mkdirSync, readdirSync, readFileSync, statSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BlobManifest,
  blobChunkBytes,
  type Cid,
  chunkCount,
  chunkLength,
  decodeFullManifest,
  digestAt,
  digestOfCid,
  packDigests,
  parseCid,
} from '@murmuration/base';
import { openWhenFree, removeFile, writeWholeFile } from '@murmuration/system';
import type { Blobs } from './blobs.ts';
import { downloadsKept } from './defaults.ts';
import { temporaryName } from './durable-file.ts';
import { StoreError, storeErrorOf, translated } from './errors.ts';
import { hashBytes } from './identity.ts';

/** A long blob that comes chunk by chunk, in any order, also over several lives of the process. */
export interface Download {
  /** Absent until `begin` was called, in this life or an earlier one. */
  readonly manifest: Uint8Array | undefined;
  readonly bytesHere: number;
  /** Takes the bytes of `encodeFullManifest`; gives the positions of the chunks that are here. */
  begin(manifest: Uint8Array): ReadonlySet<number>;
  /** Takes a chunk, which the caller has checked. It need not survive a power failure. Throws `disk-full`. */
  write(position: number, bytes: Uint8Array): void;
  /** Makes the blob the snapshot of a height, as `adoptSnapshot` does. Throws `bad-blob` while chunks are missing. */
  finish(height: number): Promise<void>;
  /** Lets go of the file; what came stays for the next time. */
  close(): void;
}

/** States on their way here. */
export interface Downloads {
  /** Downloads that are not finished, with the bytes that they have on disk. */
  downloads(): { readonly cid: Cid; readonly bytes: number }[];
  /** Starts or resumes a snapshot download; the two newest unfinished downloads are kept. */
  openDownload(cid: Cid): Promise<Download>;
}

const folder = 'downloads';
const manifestSuffix = '.manifest';
/** The unit of `Stats.blocks`. */
const diskBlockBytes = 512;

/**
 * Opens or begins the download of a blob; the chunks that are there already are looked through. Throws `StoreError`.
 */
export async function openDownload(
  directory: string,
  cid: Cid,
  adopt: Blobs['adoptSnapshot'],
): Promise<Download> {
  const path = join(directory, folder, parseCid(cid));
  try {
    mkdirSync(join(directory, folder), { recursive: true, mode: 0o700 });
    const manifest = readManifest(path, cid);
    if (!manifest) removeFile(path);
    const held = manifest ? await intactChunks(path, manifest.decoded) : new Set<number>();
    dropOldest(join(directory, folder), cid);
    return new FileDownload({ cid, path, manifest, held, adopt, isResumable: true });
  } catch (error) {
    throw storeErrorOf(error, path);
  }
}

/**
 * Begins the download of an ordinary blob, such as a delta, to the temporary file `path`. `finish` stores it; `close`, or
 * the next start after a crash, removes it.
 */
export function receiveBlob(
  store: Pick<Blobs, 'adoptSnapshot'> & { readonly directory: string },
  cid: Cid,
): Download & { readonly path: string } {
  const path = temporaryName(join(store.directory, 'blobs', parseCid(cid)));
  const adopt: Blobs['adoptSnapshot'] = (file) => store.adoptSnapshot({ ...file, isBlob: true });
  return new FileDownload({ cid, path, manifest: undefined, held: new Set(), adopt, isResumable: false });
}

/** The downloads in a folder. Files are sparse: what the disk holds of one is what came, or a little more. */
export function openDownloads(directory: string): { readonly cid: Cid; readonly bytes: number }[] {
  const path = join(directory, folder);
  if (!statSync(path, { throwIfNoEntry: false })) return [];
  return readdirSync(path)
    .filter((name) => name.startsWith('baf') && !name.includes('.'))
    .map((name) => {
      const { blocks, size } = statSync(join(path, name));
      return { cid: name as Cid, bytes: Math.min(size, diskBlockBytes * blocks) };
    });
}

/** A full manifest that is the blob's. */
interface CheckedManifest {
  readonly bytes: Uint8Array;
  readonly decoded: BlobManifest;
}

function checkManifest(bytes: Uint8Array, cid: Cid): CheckedManifest | undefined {
  const decoded = decodeFullManifest(bytes, cid, hashBytes);
  return decoded && { bytes, decoded };
}

function readManifest(path: string, cid: Cid): CheckedManifest | undefined {
  if (!statSync(path + manifestSuffix, { throwIfNoEntry: false })) return undefined;
  return checkManifest(new Uint8Array(readFileSync(path + manifestSuffix)), cid);
}

/** Positions of the chunks that a file has. */
async function intactChunks(path: string, manifest: BlobManifest): Promise<Set<number>> {
  const intact = new Set<number>();
  if (!statSync(path, { throwIfNoEntry: false })) return intact;
  const digests = packDigests(manifest);
  const buffer = new Uint8Array(blobChunkBytes);
  await using file = await open(path, 'r');
  for (let position = 0; position < chunkCount(manifest.size); position++) {
    const bytes = buffer.subarray(0, chunkLength(manifest.size, position));
    const { bytesRead } = await file.read(bytes, 0, bytes.length, position * blobChunkBytes);
    if (bytesRead < bytes.length) break;
    if (Buffer.compare(hashBytes(bytes), digestAt(digests, position)) === 0) intact.add(position);
  }
  return intact;
}

/** Only the newest few downloads stay: a peer that catches up wants one state. */
function dropOldest(directory: string, cid: Cid): void {
  const others = readdirSync(directory)
    .filter((name) => /^b[a-z2-7]{58}/.test(name) && !name.startsWith(cid) && !name.endsWith(manifestSuffix))
    .map((name) => ({ path: join(directory, name), changedMs: statSync(join(directory, name)).mtimeMs }))
    .sort((a, b) => b.changedMs - a.changedMs);
  for (const { path } of others.slice(downloadsKept - 1)) {
    removeFile(path);
    removeFile(path + manifestSuffix);
  }
}

interface FileDownloadInit {
  readonly cid: Cid;
  readonly path: string;
  readonly manifest: CheckedManifest | undefined;
  readonly held: Set<number>;
  readonly adopt: Blobs['adoptSnapshot'];
  /** Whether the file and its manifest stay for a later attempt. */
  readonly isResumable: boolean;
}

class FileDownload implements Download {
  readonly #init: FileDownloadInit;
  readonly #held: Set<number>;
  #manifest: CheckedManifest | undefined;
  #file: number | undefined;
  #size = 0;

  constructor(init: FileDownloadInit) {
    this.#init = init;
    this.#held = init.held;
    this.#manifest = init.manifest;
    this.#size = init.manifest?.decoded.size ?? 0;
  }

  get path(): string {
    return this.#init.path;
  }

  get manifest(): Uint8Array | undefined {
    return this.#manifest?.bytes;
  }

  get bytesHere(): number {
    return [...this.#held].reduce((sum, position) => sum + chunkLength(this.#size, position), 0);
  }

  begin(manifest: Uint8Array): ReadonlySet<number> {
    if (this.#manifest) return this.#held;
    const { cid, path } = this.#init;
    const checked = checkManifest(manifest, cid);
    if (!checked)
      throw new StoreError(`Cannot download ${cid}: the manifest is another blob's.`, {
        code: 'bad-blob',
        path,
      });
    if (this.#init.isResumable)
      translated(path, () =>
        writeWholeFile(path + manifestSuffix, manifest, {
          temporary: `${path}.tmp`,
          mode: 0o600,
          isFlushed: false,
        }),
      );
    this.#manifest = checked;
    this.#size = checked.decoded.size;
    return this.#held;
  }

  write(position: number, bytes: Uint8Array): void {
    const { path } = this.#init;
    translated(path, () => {
      const isThere = statSync(path, { throwIfNoEntry: false }) !== undefined;
      this.#file ??= openWhenFree(path, isThere ? 'r+' : 'wx+', 0o600);
      const written = writeSync(this.#file, bytes, 0, bytes.length, position * blobChunkBytes);
      if (written < bytes.length)
        throw new StoreError(
          `Cannot write ${path}: the disk had room for only ${written} of ${bytes.length} bytes. Free some space.`,
          { code: 'disk-full', path },
        );
      if (!this.#manifest) this.#size = bytes.length;
      this.#held.add(position);
    });
  }

  async finish(height: number): Promise<void> {
    const { cid, path, adopt } = this.#init;
    const size = this.#size;
    const chunks = this.#manifest?.decoded.chunks ?? [digestOfCid(cid)];
    const missing = chunkCount(size) - this.#held.size;
    if (missing > 0)
      throw new StoreError(
        `The download ${path} is incomplete: ${missing} of ${chunkCount(size)} chunks are missing.`,
        { code: 'bad-blob', path },
      );
    this.#closeFile();
    await adopt({ path, height, tensors: cid, size, chunks });
    removeFile(path + manifestSuffix);
  }

  close(): void {
    this.#closeFile();
    if (!this.#init.isResumable) removeFile(this.#init.path);
  }

  #closeFile(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }
}
