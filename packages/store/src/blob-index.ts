import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type Cid,
  chunkCids,
  digestOfCid,
  hasDigestLists,
  type NamedBlob,
  packDigests,
  parseManifest,
} from '@murmuration/base';
import { removeFile } from '@murmuration/system';
import type { Database, Row } from './database.ts';
import { reconciledBlobsMax, reconciledFolders } from './defaults.ts';
import { DigestLists } from './digest-lists.ts';
import { temporarySuffix } from './durable-file.ts';
import { storeErrorOf } from './errors.ts';

/** A file that the index knows: a blob, or a state that was adopted as a snapshot. */
export interface IndexedFile {
  readonly id: number;
  readonly cid: Cid;
  readonly path: string;
  readonly isSnapshot: boolean;
  readonly size: number;
}

/** Which blobs there are, where they lie, and which file each chunk is a range of. */
export interface BlobIndex {
  /** Where a blob's file belongs; its folder exists. */
  place(cid: Cid, kind: 'blob' | 'snapshot'): string;
  find(cid: Cid): IndexedFile | undefined;
  findChunk(cid: Cid): { readonly file: IndexedFile; readonly position: number } | undefined;
  findList(cid: Cid): { readonly file: IndexedFile; readonly digests: Uint8Array } | undefined;
  /** Encoded manifest of a blob of several chunks. */
  manifestOf(file: IndexedFile): Uint8Array | undefined;
  /** The digests of its chunks, packed. */
  digestsOf(file: IndexedFile): Uint8Array;
  isPinned(cid: Cid): boolean;
  /** Bytes of the pinned blobs. */
  pinnedBytes(): number;
  add(named: NamedBlob, storedMs: number, snapshotHeight?: number): void;
  /** Removes the row. */
  drop(file: IndexedFile): void;
  /** Removes row and file. */
  remove(file: IndexedFile): void;
  /** Bytes of all blobs that are no snapshots. */
  blobBytes(): number;
  /** Bytes of the deltas that are retained for replay. */
  retainedBytes(): number;
  newestSnapshot(): (IndexedFile & { readonly height: number }) | undefined;
  /** Blobs that are neither pinned nor retained, oldest first, until `visit` says `false`. */
  eachOldest(visit: (file: IndexedFile, storedMs: number) => boolean): void;
  /** Snapshots beyond the `keep` highest. */
  surplusSnapshots(keep: number): IndexedFile[];
  snapshotsAfter(height: number): IndexedFile[];
  /** What a copy of the folder goes on from: the newest snapshot first, then blobs; `all` of them, or only those since. */
  needed(all: boolean): IndexedFile[];
  count(): number;
  /**
   * Brings files and rows together again after a crash: files without a row go, and rows without a file. Of very many
   * blobs only the latest and the needed ones are visited, except in a copy; others count as absent once they are read.
   */
  reconcile(isCopy: boolean): void;
}

const columns = 'blobs.id AS id, blobs.cid AS cid, size, stored_ms, snapshot_height';
const staying = 'SELECT cid FROM pins UNION ALL SELECT cid FROM retained';
const ownerOnly = 0o700;

/** What a row with `columns` says. */
const indexedFile = (row: Row, pathOf: (cid: string, kind: 'blob' | 'snapshot') => string): IndexedFile => ({
  id: row.id as number,
  cid: row.cid as Cid,
  path: pathOf(row.cid as string, row.snapshot_height === null ? 'blob' : 'snapshot'),
  isSnapshot: row.snapshot_height !== null,
  size: row.size as number,
});

/** The index of the blobs and snapshots below `directory`, in the database's tables. Methods throw `StoreError`. */
export function createBlobIndex(database: Database, directory: string): BlobIndex {
  const blobsFolder = join(directory, 'blobs');
  const snapshotsFolder = join(directory, 'snapshots');
  const pathOf = (cid: string, kind: 'blob' | 'snapshot'): string =>
    kind === 'snapshot' ? join(snapshotsFolder, cid) : join(blobsFolder, cid.slice(-2), cid);
  const fileOf = (row: Row): IndexedFile => indexedFile(row, pathOf);
  const sumOfBlobs = (): number =>
    database.row('SELECT total(size) AS bytes FROM blobs WHERE snapshot_height IS NULL')?.bytes as number;
  let blobBytes: number | undefined;
  const lists = new DigestLists(database);
  const withId = (id: number): IndexedFile | undefined => {
    const row = database.row(`SELECT ${columns} FROM blobs WHERE id = ?`, id);
    return row && fileOf(row);
  };
  const manifestOf = ({ id }: IndexedFile): Uint8Array | undefined =>
    (database.row('SELECT manifest FROM blobs WHERE id = ?', id)?.manifest ?? undefined) as
      | Uint8Array
      | undefined;

  const find = (cid: Cid): IndexedFile | undefined => {
    const row = database.row(`SELECT ${columns} FROM blobs WHERE cid = ?`, cid);
    return row && fileOf(row);
  };

  const drop = (file: IndexedFile): void => {
    const isThere = database.row('SELECT id FROM blobs WHERE id = ?', file.id) !== undefined;
    database.run('DELETE FROM blobs WHERE id = ?', file.id);
    if (isThere && !file.isSnapshot && blobBytes !== undefined) blobBytes -= file.size;
  };

  return {
    place(cid, kind) {
      const path = pathOf(cid, kind);
      try {
        mkdirSync(dirname(path), { recursive: true, mode: ownerOnly });
      } catch (error) {
        throw storeErrorOf(error, path);
      }
      return path;
    },
    find,
    findChunk(cid) {
      const row = database.row(
        `SELECT ${columns}, position FROM chunks JOIN blobs ON blobs.id = chunks.blob WHERE chunks.cid = ? LIMIT 1`,
        cid,
      );
      if (row) return { file: fileOf(row), position: row.position as number };
      const chunk = lists.findChunk(cid);
      const file = chunk && withId(chunk.blob);
      return file && { file, position: chunk.position };
    },
    findList(cid) {
      const list = lists.findList(cid);
      const file = list && withId(list.blob);
      return file && { file, digests: list.digests };
    },
    manifestOf,
    digestsOf(file) {
      if (hasDigestLists(file.size)) return lists.digestsOf(file.id, file.size);
      const manifest = manifestOf(file);
      return manifest ? packDigests(parseManifest(manifest, file.size)) : digestOfCid(file.cid);
    },
    isPinned: (cid) => database.row('SELECT cid FROM pins WHERE cid = ?', cid) !== undefined,
    pinnedBytes: () =>
      database.row(
        'SELECT total(size) AS bytes FROM blobs WHERE snapshot_height IS NULL AND cid IN (SELECT cid FROM pins)',
      )?.bytes as number,
    add(named, storedMs, snapshotHeight) {
      database.atomically(() => addRows(database, lists, named, storedMs, snapshotHeight));
      if (snapshotHeight === undefined && blobBytes !== undefined) blobBytes += named.manifest.size;
    },
    drop,
    remove(file) {
      drop(file);
      removeFile(file.path);
    },
    blobBytes() {
      blobBytes ??= sumOfBlobs();
      return blobBytes;
    },
    retainedBytes: () =>
      database.row('SELECT total(size) AS bytes FROM retained CROSS JOIN blobs USING (cid)')?.bytes as number,
    newestSnapshot() {
      const row = database.row(
        `SELECT ${columns} FROM blobs WHERE snapshot_height IS NOT NULL ORDER BY snapshot_height DESC LIMIT 1`,
      );
      return row && { ...fileOf(row), height: row.snapshot_height as number };
    },
    eachOldest(visit) {
      const sql = `SELECT ${columns} FROM blobs
        WHERE snapshot_height IS NULL AND cid NOT IN (${staying}) ORDER BY stored_ms, id`;
      database.each(sql, [], (row) => visit(fileOf(row), row.stored_ms as number));
    },
    surplusSnapshots: (keep) =>
      database
        .rows(
          `SELECT ${columns} FROM blobs WHERE snapshot_height IS NOT NULL
           ORDER BY snapshot_height DESC LIMIT -1 OFFSET ?`,
          keep,
        )
        .map(fileOf),
    snapshotsAfter: (height) =>
      database.rows(`SELECT ${columns} FROM blobs WHERE snapshot_height > ?`, height).map(fileOf),
    needed(all) {
      const snapshots = database.rows(
        `SELECT ${columns} FROM blobs WHERE snapshot_height IS NOT NULL ORDER BY snapshot_height DESC`,
      );
      const blobs = database.rows(
        `SELECT ${columns} FROM blobs WHERE snapshot_height IS NULL
         AND (stored_ms >= ? OR cid IN (${staying})) ORDER BY id`,
        // Deltas that a snapshot lacks may have come before it was stored.
        all ? 0 : (((snapshots[1] ?? snapshots[0])?.stored_ms as number | undefined) ?? 0),
      );
      return [...snapshots.slice(0, all ? undefined : 1), ...blobs].map(fileOf);
    },
    count: () => database.row('SELECT count(*) AS blobs FROM blobs')?.blobs as number,
    reconcile(isCopy) {
      const isWhole = isCopy || !database.row('SELECT id FROM blobs LIMIT 1 OFFSET ?', reconciledBlobsMax);
      const folders = [
        blobsFolder,
        snapshotsFolder,
        ...latestFolders(blobsFolder).slice(0, isWhole ? undefined : reconciledFolders),
      ];
      for (const path of folders.flatMap((folder) => pathsIn(folder, 'isFile')))
        if (isOurs(path) && find(basename(path) as Cid)?.path !== path) removeFile(path);
      const needed = `WHERE cid IN (${staying} UNION ALL SELECT cid FROM blobs WHERE snapshot_height IS NOT NULL)`;
      const missing = database
        .rows(`SELECT ${columns} FROM blobs ${isWhole ? '' : needed}`)
        .map(fileOf)
        .filter(({ path }) => !existsSync(path));
      database.atomically(() => {
        for (const { id } of missing) database.run('DELETE FROM blobs WHERE id = ?', id);
      });
      blobBytes = undefined;
    },
  };
}

/** A blob's row, and one for each of its chunks or digest lists where it has several. */
function addRows(
  database: Database,
  lists: DigestLists,
  { cid, manifest, manifestBytes }: NamedBlob,
  storedMs: number,
  snapshotHeight: number | undefined,
): void {
  database.run(
    'INSERT INTO blobs (cid, size, manifest, stored_ms, snapshot_height) VALUES (?, ?, ?, ?, ?)',
    cid,
    manifest.size,
    manifestBytes ?? null,
    storedMs,
    snapshotHeight ?? null,
  );
  if (!manifestBytes) return;
  const id = database.row('SELECT id FROM blobs WHERE cid = ?', cid)?.id as number;
  if (hasDigestLists(manifest.size)) lists.add(id, manifest);
  else
    for (const [position, chunk] of chunkCids(manifest).entries())
      database.run('INSERT INTO chunks (cid, blob, position) VALUES (?, ?, ?)', chunk, id, position);
}

/** A stranger's file in our folder is left alone. */
const isOurs = (path: string): boolean => path.endsWith(temporarySuffix) || /[/\\]b[a-z2-7]{58}$/.test(path);

function pathsIn(folder: string, kind: 'isFile' | 'isDirectory'): string[] {
  mkdirSync(folder, { recursive: true, mode: ownerOnly });
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry[kind]())
    .map(({ name }) => join(folder, name));
}

/** The one that changed last comes first. */
const latestFolders = (parent: string): string[] =>
  pathsIn(parent, 'isDirectory')
    .map((path) => ({ path, changedMs: statSync(path).mtimeMs }))
    .sort((a, b) => b.changedMs - a.changedMs)
    .map(({ path }) => path);
