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
import { translated } from './errors.ts';

/** A file that the index knows: a blob, or a state that was adopted as a snapshot. */
export interface IndexedFile {
  readonly id: number;
  readonly cid: Cid;
  readonly path: string;
  readonly isSnapshot: boolean;
  /** Of a snapshot. */
  readonly height: number;
  readonly size: number;
  readonly storedMs: number;
}

const columns = 'id, cid, size, stored_ms, snapshot_height';
const staying = 'SELECT cid FROM pins UNION ALL SELECT cid FROM retained';
const ownerOnly = 0o700;

/** Which blobs there are, where they lie, and which file each chunk is a range of. Methods throw `StoreError`. */
export class BlobIndex {
  readonly #database: Database;
  readonly #folders: { readonly blob: string; readonly snapshot: string };
  readonly #lists: DigestLists;
  #blobBytes: number | undefined;

  constructor(database: Database, directory: string) {
    this.#database = database;
    this.#folders = { blob: join(directory, 'blobs'), snapshot: join(directory, 'snapshots') };
    this.#lists = new DigestLists(database);
  }

  /** Where a blob's file belongs; its folder exists. */
  place(cid: Cid, kind: 'blob' | 'snapshot'): string {
    const path = this.#pathOf(cid, kind);
    translated(path, () => mkdirSync(dirname(path), { recursive: true, mode: ownerOnly }));
    return path;
  }

  find(cid: Cid): IndexedFile | undefined {
    return this.#files('WHERE cid = ?', cid)[0];
  }

  findChunk(cid: Cid): { readonly file: IndexedFile; readonly position: number } | undefined {
    const row = this.#database.row('SELECT blob, position FROM chunks WHERE cid = ? LIMIT 1', cid);
    const chunk = (row as { blob: number; position: number } | undefined) ?? this.#lists.findChunk(cid);
    const file = chunk && this.#withId(chunk.blob);
    return file && { file, position: chunk.position };
  }

  findList(cid: Cid): { readonly file: IndexedFile; readonly digests: Uint8Array } | undefined {
    const list = this.#lists.findList(cid);
    const file = list && this.#withId(list.blob);
    return file && { file, digests: list.digests };
  }

  /** Encoded manifest of a blob of several chunks. */
  manifestOf({ id }: IndexedFile): Uint8Array | undefined {
    const row = this.#database.row('SELECT manifest FROM blobs WHERE id = ?', id);
    return (row?.manifest ?? undefined) as Uint8Array | undefined;
  }

  /** The digests of its chunks, packed. */
  digestsOf(file: IndexedFile): Uint8Array {
    if (hasDigestLists(file.size)) return this.#lists.digestsOf(file.id, file.size);
    const manifest = this.manifestOf(file);
    return manifest ? packDigests(parseManifest(manifest, file.size)) : digestOfCid(file.cid);
  }

  isPinned(cid: Cid): boolean {
    return this.#database.row('SELECT cid FROM pins WHERE cid = ?', cid) !== undefined;
  }

  pinnedBytes(): number {
    return this.#bytesOf('blobs WHERE snapshot_height IS NULL AND cid IN (SELECT cid FROM pins)');
  }

  /** Bytes of all blobs that are no snapshots. */
  blobBytes(): number {
    this.#blobBytes ??= this.#bytesOf('blobs WHERE snapshot_height IS NULL');
    return this.#blobBytes;
  }

  /** Bytes of the deltas that are retained for replay. */
  retainedBytes(): number {
    return this.#bytesOf('retained CROSS JOIN blobs USING (cid)');
  }

  /** A blob's row, and one for each of its chunks or digest lists where it has several. */
  add({ cid, manifest, manifestBytes }: NamedBlob, snapshotHeight?: number): void {
    const database = this.#database;
    database.atomically(() => {
      const sql =
        'INSERT INTO blobs (cid, size, manifest, stored_ms, snapshot_height) VALUES (?, ?, ?, ?, ?)';
      database.run(sql, cid, manifest.size, manifestBytes ?? null, Date.now(), snapshotHeight ?? null);
      if (!manifestBytes) return;
      const { id } = this.find(cid) as IndexedFile;
      if (hasDigestLists(manifest.size)) this.#lists.add(id, manifest);
      else
        for (const [position, chunk] of chunkCids(manifest).entries())
          database.run('INSERT INTO chunks (cid, blob, position) VALUES (?, ?, ?)', chunk, id, position);
    });
    if (snapshotHeight === undefined && this.#blobBytes !== undefined) this.#blobBytes += manifest.size;
  }

  /** Removes the row. */
  drop(file: IndexedFile): void {
    const isThere = this.#withId(file.id) !== undefined;
    this.#database.run('DELETE FROM blobs WHERE id = ?', file.id);
    if (isThere && !file.isSnapshot && this.#blobBytes !== undefined) this.#blobBytes -= file.size;
  }

  /** Removes row and file. */
  remove(file: IndexedFile): void {
    this.drop(file);
    removeFile(file.path);
  }

  /** The highest first, without the `skipped` highest. */
  snapshots(skipped = 0): IndexedFile[] {
    return this.#files(
      'WHERE snapshot_height IS NOT NULL ORDER BY snapshot_height DESC LIMIT -1 OFFSET ?',
      skipped,
    );
  }

  /** Blobs that are neither pinned nor retained, oldest first, until `visit` says `false`. */
  eachOldest(visit: (file: IndexedFile) => boolean): void {
    const sql = `SELECT ${columns} FROM blobs WHERE snapshot_height IS NULL AND cid NOT IN (${staying})
      ORDER BY stored_ms, id`;
    this.#database.each(sql, [], (row) => visit(this.#fileOf(row)));
  }

  /** What a copy of the folder goes on from: the newest snapshot first, then blobs; `all` of them, or only those since. */
  needed(all: boolean): IndexedFile[] {
    const snapshots = this.snapshots();
    const blobs = this.#files(
      `WHERE snapshot_height IS NULL AND (stored_ms >= ? OR cid IN (${staying})) ORDER BY id`,
      // Deltas that a snapshot lacks may have come before it was stored.
      all ? 0 : ((snapshots[1] ?? snapshots[0])?.storedMs ?? 0),
    );
    return [...snapshots.slice(0, all ? undefined : 1), ...blobs];
  }

  count(): number {
    return this.#database.row('SELECT count(*) AS blobs FROM blobs')?.blobs as number;
  }

  /**
   * Brings files and rows together again after a crash: files without a row go, and rows without a file. Of very many
   * blobs only the latest and the needed ones are visited, except in a copy; others count as absent once they are read.
   */
  reconcile(isCopy: boolean): void {
    const database = this.#database;
    const isWhole = isCopy || !database.row('SELECT id FROM blobs LIMIT 1 OFFSET ?', reconciledBlobsMax);
    const { blob, snapshot } = this.#folders;
    const folders = [
      blob,
      snapshot,
      ...latestFolders(blob).slice(0, isWhole ? undefined : reconciledFolders),
    ];
    for (const path of folders.flatMap((folder) => pathsIn(folder, 'isFile')))
      if (isOurs(path) && this.find(basename(path) as Cid)?.path !== path) removeFile(path);
    const needed = `WHERE cid IN (${staying} UNION ALL SELECT cid FROM blobs WHERE snapshot_height IS NOT NULL)`;
    const missing = this.#files(isWhole ? '' : needed).filter(({ path }) => !existsSync(path));
    database.atomically(() => {
      for (const { id } of missing) database.run('DELETE FROM blobs WHERE id = ?', id);
    });
    this.#blobBytes = undefined;
  }

  #pathOf(cid: string, kind: 'blob' | 'snapshot'): string {
    return join(this.#folders[kind], kind === 'blob' ? cid.slice(-2) : '', cid);
  }

  #fileOf(row: Row): IndexedFile {
    const isSnapshot = row.snapshot_height !== null;
    return {
      id: row.id as number,
      cid: row.cid as Cid,
      path: this.#pathOf(row.cid as string, isSnapshot ? 'snapshot' : 'blob'),
      isSnapshot,
      height: (row.snapshot_height ?? 0) as number,
      size: row.size as number,
      storedMs: row.stored_ms as number,
    };
  }

  #files(condition: string, ...values: (string | number)[]): IndexedFile[] {
    return this.#database
      .rows(`SELECT ${columns} FROM blobs ${condition}`, ...values)
      .map((row) => this.#fileOf(row));
  }

  #withId(id: number): IndexedFile | undefined {
    return this.#files('WHERE id = ?', id)[0];
  }

  #bytesOf(rows: string): number {
    return this.#database.row(`SELECT total(size) AS bytes FROM ${rows}`)?.bytes as number;
  }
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
