/**
 * Blobs as files, with an index in the ledger.
 *
 * `blobs/<last two letters of the CID>/<CID>` holds a whole blob, `snapshots/<CID>` a state that was adopted. A blob of
 * several chunks is one file; its manifest lies in the index, and each chunk's CID points to a range of the file. What
 * is handed out was hashed first: a file that has rotted is removed together with its row and counts as absent.
 *
 * A file is in place before its row is written, and its row is gone before the file is: a crash leaves at most a file
 * without a row, which the next start removes. The rename and the row's commit happen without a pause between them, so
 * that no other call sees one without the other.
 */

import { renameSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Cid, digestOfCid, nameChunks } from '@murmuration/base';
import { flushFolder, removeFile, whenFree } from '@murmuration/system';
import { BlobIndex, type IndexedFile } from './blob-index.ts';
import { nameInSlices, readChunk, readWhole } from './checked-read.ts';
import type { Database } from './database.ts';
import {
  blobBytesMax,
  blobBytesOvershoot,
  blobCountMax,
  blobRecentMs,
  blobsCountedEvery,
  blobsRemovedAtOnce,
  pinnedShareMax,
  snapshotsKept,
  spareSnapshotBytesMax,
  youngSnapshotsBytesMax,
  youngSnapshotsShare,
} from './defaults.ts';
import { copyDurably, flushFile, stageFile } from './durable-file.ts';
import { requireWritable, StoreError, storeErrorOf } from './errors.ts';
import { type History, HistoryIndex } from './history.ts';
import { hashBytes } from './identity.ts';
import { removeStates } from './kept-states.ts';
import { genesisHeightIn } from './lineage.ts';
import { SnapshotReaders } from './snapshot-readers.ts';

/** Bytes to serve, read piecewise. */
export interface StoredBlob {
  readonly size: number;
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** The part of a store that lies in files. */
export interface Blobs {
  /** Whether a blob, or a chunk of one, is indexed; its bytes are checked when they are read. */
  hasBlob(cid: Cid): boolean;
  /**
   * The whole blob, checked against its CID; `undefined` if absent. A corrupted file is removed and counts as absent.
   */
  getBlob(cid: Cid): Promise<Uint8Array | undefined>;
  /**
   * Stores bytes under the CID that `nameBlob` gives them, else `bad-blob`. Chunks and manifest of longer blobs are
   * served by their own CIDs.
   */
  putBlob(cid: Cid, bytes: Uint8Array): Promise<void>;
  /** Exempts a blob (also one that comes later) from pruning: the run's graph, one's own deltas on their way. */
  pinBlob(cid: Cid): void;
  unpinBlob(cid: Cid): void;
  /**
   * Exempts the deltas of a block from pruning until a snapshot of this height or a later one is adopted: θ is recomputed
   * from them. They do not count towards the limit.
   */
  retainDeltas(height: number, blobs: readonly Cid[]): void;
  /** Their bytes, and the height up to which the stored snapshot and deltas reach. Not for a read-only store. */
  retained(): { readonly bytes: number; readonly height: number };
  /** Its file is not checked. */
  newestSnapshot(): { readonly path: string; readonly tensors: Cid; readonly height: number } | undefined;
  /** Bytes of all blobs that are no snapshots. */
  blobBytes(): number;
  /** Sets the blob storage limit in bytes, and immediately prunes the excess, oldest first. */
  limitBlobs(bytesMax: number): void;
  /**
   * For serving: the bytes that hash to `cid`, checked, at most 256 KiB of them, read piecewise. That is a short blob,
   * a chunk or digest list of a longer one (also of a snapshot), or, for a longer blob's own name, its manifest.
   */
  openBlob(cid: Cid): Promise<StoredBlob | undefined>;
  /**
   * Moves a state file into `snapshots/` as blob `tensors` with its chunks, which the caller has computed from the file
   * (checked when they are served). The last `snapshotsKept` by height stay, of a large state one, and those of the `History`. Throws `bad-blob` if
   * size or chunks do not make `tensors`. A pinned `tensors` becomes an ordinary blob instead, which
   * stays whatever its height.
   */
  adoptSnapshot(snapshot: {
    readonly path: string;
    readonly height: number;
    readonly tensors: Cid;
    readonly size: number;
    readonly chunks: readonly Uint8Array[];
    /** Stores the file as an ordinary blob, which is pruned like others. */
    readonly isBlob?: boolean;
  }): Promise<void>;
  /** Resolves the CID of a blob or a chunk to the whole blob. */
  wholeOf(cid: Cid): { readonly cid: Cid; readonly size: number; readonly isSnapshot: boolean } | undefined;
  /** Where the file of a whole blob or snapshot lies, if kept: for a process that reads it there. */
  blobPath(cid: Cid): string | undefined;
}

/** Where the files lie and how many stay. */
export interface BlobsInit {
  readonly directory: string;
  readonly readOnly: boolean;
  /** A restored folder lacks the files of most rows. */
  readonly isCopy: boolean;
  /** At first; `limitBlobs` changes it. */
  readonly blobBytesMax: number;
  /** Whether the number of blobs is limited, too. */
  isBounded(): boolean;
}

/** Opens the files below the store's folder; unless read-only, what a crash left is removed first. */
export function createBlobs(first: BlobsInit, database: Database): Blobs & History & { countMax(): number } {
  const init = { ...first };
  const index = new BlobIndex(database, init.directory);
  if (!init.readOnly) index.reconcile(init.isCopy);
  let puts = 0;
  const readers = new SnapshotReaders(
    () => Date.now(),
    Math.min(youngSnapshotsBytesMax, init.blobBytesMax * youngSnapshotsShare),
  );
  const history = new HistoryIndex(database, index, init.readOnly);
  const newestKept = (): number =>
    (index.snapshots()[0]?.size ?? 0) > spareSnapshotBytesMax ? 1 : snapshotsKept;
  function pruneSnapshots(): void {
    const staying = history.thin(newestKept());
    const surplus = index.snapshots(newestKept()).filter(({ path }) => !staying.includes(path));
    for (const file of readers.unused(surplus)) index.remove(file);
  }

  const intactOrGone = async (
    file: IndexedFile,
    bytes: Promise<Uint8Array | undefined>,
  ): Promise<Uint8Array | undefined> => {
    const intact = await bytes;
    if (!intact && !init.readOnly) index.remove(file);
    return intact;
  };
  const intactBytes = (file: IndexedFile) => intactOrGone(file, readWhole(file, index.digestsOf(file)));
  const chunkOf = async (cid: Cid): Promise<Uint8Array | undefined> => {
    const chunk = index.findChunk(cid);
    if (!chunk) return index.findList(cid)?.digests;
    readers.noteRead(chunk.file);
    return intactOrGone(chunk.file, readChunk(chunk.file, chunk.position, digestOfCid(cid)));
  };
  const wholeOf = (cid: Cid): IndexedFile | undefined =>
    index.find(cid) ?? (index.findChunk(cid) ?? index.findList(cid))?.file;

  return {
    blobBytes: () => index.blobBytes(),
    countMax: () => countMaxOf(init),
    limitBlobs(bytesMax) {
      requireWritable(init);
      init.blobBytesMax = bytesMax;
      prune(init, index);
    },
    pastRounds: () => history.rounds(),
    historyBytes: () => index.snapshots(newestKept()).reduce((sum, { size }) => sum + size, 0),
    limitHistory(bytesMax) {
      requireWritable(init);
      history.bytesMax = bytesMax;
      pruneSnapshots();
    },
    forgetRounds(after) {
      requireWritable(init);
      history.forget(after);
      removeStates(init.directory, (round) => round > after);
    },
    hasBlob: (cid) => wholeOf(cid) !== undefined,
    wholeOf,
    getBlob: async (cid) =>
      await whenFree(() => {
        const file = index.find(cid);
        return file ? intactBytes(file) : chunkOf(cid);
      }),
    async putBlob(cid, bytes) {
      await putBlob(init, index, database, cid, bytes);
      if (puts++ % blobsCountedEvery === 0) pruneByCount(init, index, database);
    },
    pinBlob: (cid) => database.run('INSERT OR IGNORE INTO pins (cid) VALUES (?)', cid),
    unpinBlob: (cid) => database.run('DELETE FROM pins WHERE cid = ?', cid),
    retainDeltas(height, blobs) {
      database.runRelaxed(
        `INSERT INTO retained (cid, height) SELECT value, ? FROM json_each(?) WHERE true
         ON CONFLICT (cid) DO UPDATE SET height = max(height, excluded.height)`,
        height,
        JSON.stringify(blobs),
      );
    },
    retained() {
      const height = database.row('SELECT max(height) AS height FROM retained')?.height as number | null;
      return { bytes: index.retainedBytes(), height: height ?? index.snapshots()[0]?.height ?? 0 };
    },
    newestSnapshot() {
      const file = index.snapshots()[0];
      if (!file || file.height < (genesisHeightIn(database) ?? 0)) return undefined;
      return { path: file.path, tensors: file.cid, height: file.height };
    },
    async openBlob(cid) {
      const file = index.find(cid);
      if (file) readers.noteRead(file);
      const bytes = file ? (index.manifestOf(file) ?? (await intactBytes(file))) : await chunkOf(cid);
      return bytes && served(bytes);
    },
    async adoptSnapshot(snapshot) {
      await adoptSnapshot(init, index, database, snapshot);
      if (snapshot.isBlob) return prune(init, index);
      const adopted = index.find(snapshot.tensors);
      if (adopted) readers.noteAdopted(adopted);
      history.add(snapshot.tensors);
      pruneSnapshots();
      database.run('DELETE FROM retained WHERE height <= ?', snapshot.height);
    },
    blobPath(cid) {
      const file = index.find(cid);
      return file && statSync(file.path, { throwIfNoEntry: false }) ? file.path : undefined;
    },
  };
}

/** Pieces of bytes that have been checked already; at most a chunk or a manifest, 256 KiB. */
const served = (bytes: Uint8Array): StoredBlob => ({
  size: bytes.length,
  read: async (offset, length) => bytes.slice(offset, offset + length),
});

async function putBlob(
  init: BlobsInit,
  index: BlobIndex,
  database: Database,
  cid: Cid,
  bytes: Uint8Array,
): Promise<void> {
  requireWritable(init);
  if (index.find(cid)) {
    database.runRelaxed('UPDATE blobs SET stored_ms = ? WHERE cid = ?', Date.now(), cid);
    return;
  }
  const named = await nameInSlices(bytes);
  if (named.cid !== cid)
    throw new StoreError(`Cannot store blob ${cid}: its ${bytes.length} bytes hash to ${named.cid}.`, {
      code: 'bad-blob',
      expected: cid,
      got: named.cid,
    });
  const path = index.place(cid, 'blob');
  const staged = await stageFile(path, bytes);
  try {
    const isNew = await whenFree(() => {
      if (index.find(cid)) return false;
      renameSync(staged, path);
      index.add(named);
      return true;
    });
    if (!isNew) return;
  } catch (error) {
    removeFile(path);
    throw storeErrorOf(error, path);
  } finally {
    removeFile(staged);
  }
  await flushFolder(dirname(path));
  prune(init, index);
}

const countMaxOf = (init: BlobsInit): number =>
  Math.ceil(blobCountMax * Math.max(1, init.blobBytesMax / blobBytesMax));

function pruneByCount(init: BlobsInit, index: BlobIndex, database: Database): void {
  if (!init.isBounded()) return;
  const surplus = Math.min(blobsRemovedAtOnce, index.count() - countMaxOf(init));
  if (surplus < 1) return;
  const doomed: IndexedFile[] = [];
  index.eachOldest((file) => file.storedMs < Date.now() - blobRecentMs && doomed.push(file) < surplus);
  database.atomically(() => {
    for (const file of doomed) index.drop(file);
  });
  for (const { path } of doomed) removeFile(path);
}

function prune(init: BlobsInit, index: BlobIndex): void {
  if (index.blobBytes() <= init.blobBytesMax) return;
  const pinned = index.pinnedBytes();
  const uncounted = pinned > init.blobBytesMax ? pinned - pinnedShareMax * init.blobBytesMax : 0;
  let bytes = index.blobBytes() - uncounted;
  if (bytes <= init.blobBytesMax) return;
  bytes -= index.retainedBytes();
  const recentMs = Date.now() - blobRecentMs;
  const doomed: IndexedFile[] = [];
  index.eachOldest((file) => {
    const limit = file.storedMs > recentMs ? init.blobBytesMax * blobBytesOvershoot : init.blobBytesMax;
    if (bytes <= limit) return false;
    doomed.push(file);
    bytes -= file.size;
    return true;
  });
  for (const file of doomed) index.remove(file);
}

async function adoptSnapshot(
  init: BlobsInit,
  index: BlobIndex,
  database: Database,
  { path, height, tensors, size, chunks, isBlob }: Parameters<Blobs['adoptSnapshot']>[0],
): Promise<void> {
  requireWritable(init);
  const named = nameChunks({ size, chunks }, hashBytes);
  const found = statSync(path, { throwIfNoEntry: false })?.size;
  if (named.cid !== tensors || found !== size)
    throw new StoreError(
      `Snapshot ${path} does not match: expected ${size} bytes with the hash ${tensors}, got ` +
        `${found ?? 'no'} bytes with the hash ${named.cid}.`,
      { code: 'bad-blob', path, expected: tensors, got: named.cid },
    );
  const isSnapshot = !isBlob && !index.isPinned(tensors);
  const target = index.place(tensors, isSnapshot ? 'snapshot' : 'blob');
  const isNear = statSync(path).dev === statSync(dirname(target)).dev;
  const staged = isNear ? path : await copyDurably(path, target);
  if (isNear) await flushFile(path);
  try {
    await whenFree(() => {
      const old = index.find(tensors);
      renameSync(staged, target);
      database.atomically(() => {
        if (old) index.drop(old);
        index.add(named, isSnapshot ? height : undefined);
      });
      if (old && old.path !== target) removeFile(old.path);
    });
  } catch (error) {
    throw storeErrorOf(error, target);
  }
  if (path !== target) removeFile(path);
  await flushFolder(dirname(target));
}
