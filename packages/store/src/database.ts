import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type SQLOutputValue, type StatementSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { storeFormat } from '@murmuration/base';
import { busyTimeoutMs, checkedBytesMax, checkpointPages, walBytesKept } from './defaults.ts';
import { StoreError, storeErrorOf, translated } from './errors.ts';
import { applicationId, checkFormat } from './ledger-format.ts';

/** One row, by the names of its columns. */
export type Row = Record<string, SQLOutputValue>;

/** `ledger.sqlite` with its errors translated. Statements are prepared once each; their texts are constants. */
export interface Database {
  /** Durable when it returns, or with the `atomically` around it. */
  run(sql: string, ...values: SQLInputValue[]): void;
  /** Survives the process, but perhaps not a power failure: no wait for the disk. */
  runRelaxed(sql: string, ...values: SQLInputValue[]): void;
  row(sql: string, ...values: SQLInputValue[]): Row | undefined;
  rows(sql: string, ...values: SQLInputValue[]): Row[];
  /** Rows one by one, until `visit` says `false`. */
  each(sql: string, values: readonly SQLInputValue[], visit: (row: Row) => boolean): void;
  /** All changes made by `work`, or none. */
  atomically<T>(work: () => T): T;
  close(): void;
}

const schema = `
  CREATE TABLE facts (name TEXT PRIMARY KEY, value ANY) STRICT, WITHOUT ROWID;
  CREATE TABLE settings (key TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT;
  CREATE TABLE records (id INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, height INTEGER NOT NULL, bytes BLOB NOT NULL) STRICT;
  CREATE INDEX records_by_height ON records (height);
  CREATE TABLE entries (height INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT;
  CREATE TABLE metrics (name TEXT NOT NULL, height INTEGER NOT NULL, value REAL, time_ms REAL NOT NULL,
    PRIMARY KEY (name, height)) STRICT, WITHOUT ROWID;
  CREATE TABLE blobs (id INTEGER PRIMARY KEY AUTOINCREMENT, cid TEXT NOT NULL UNIQUE, size INTEGER NOT NULL,
    manifest BLOB, stored_ms REAL NOT NULL, snapshot_height INTEGER) STRICT;
  CREATE INDEX blobs_by_age ON blobs (stored_ms, id);
  CREATE TABLE chunks (cid TEXT NOT NULL, blob INTEGER NOT NULL REFERENCES blobs (id) ON DELETE CASCADE,
    position INTEGER NOT NULL, PRIMARY KEY (cid, blob, position)) STRICT, WITHOUT ROWID;
  CREATE INDEX chunks_by_blob ON chunks (blob);
  CREATE TABLE pins (cid TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
  INSERT INTO facts (name, value) VALUES ('retention', 'bounded');
  PRAGMA application_id = ${applicationId};
  PRAGMA user_version = ${storeFormat};
`;

const sentSchema = `
  CREATE TABLE sent (kind TEXT NOT NULL, name TEXT NOT NULL, hours INTEGER NOT NULL, first_ms INTEGER NOT NULL,
    last_ms INTEGER NOT NULL, times INTEGER NOT NULL, bytes INTEGER NOT NULL, size INTEGER, readers TEXT NOT NULL,
    round INTEGER, spent REAL, PRIMARY KEY (kind, name)) STRICT, WITHOUT ROWID;
  CREATE TABLE readers (id INTEGER PRIMARY KEY, peer TEXT NOT NULL UNIQUE) STRICT;
`;

/** What a directory of format 1 may lack, besides the sent log. */
const laterSchema = `
  CREATE TABLE IF NOT EXISTS digest_lists (blob INTEGER NOT NULL REFERENCES blobs (id) ON DELETE CASCADE,
    position INTEGER NOT NULL, cid TEXT NOT NULL, digests BLOB NOT NULL, UNIQUE (blob, position)) STRICT;
  CREATE INDEX IF NOT EXISTS digest_lists_by_cid ON digest_lists (cid);
  CREATE TABLE IF NOT EXISTS retained (cid TEXT PRIMARY KEY, height INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  CREATE INDEX IF NOT EXISTS snapshots ON blobs (snapshot_height) WHERE snapshot_height IS NOT NULL;
`;

/** Readers that keep the log's index in memory. SQLite shares it within a process, so no writer can open beside them. */
const fullDiskReaders = new Set<{ readonly path: string; readonly error: StoreError }>();

/**
 * Opens (and unless `readOnly` makes) the ledger. Write-ahead log with a flush at each commit: a reader never waits
 * for the writer, and a commit is on disk when `run` returns. Throws `StoreError` `corrupt`, `unknown-version`,
 * `missing`, `disk-full`.
 */
export function openDatabase(path: string, readOnly: boolean): Database {
  for (const reader of fullDiskReaders) if (!readOnly && reader.path === path) throw reader.error;
  try {
    return openAt(path, path, readOnly);
  } catch (error) {
    if (!readOnly || !(error instanceof StoreError) || error.code !== 'disk-full') throw error;
    return readOnFullDisk(path, error);
  }
}

/** Even a reader writes the file `-shm`, unless it is told not to. */
function readOnFullDisk(path: string, error: StoreError): Database {
  try {
    const database = openAt(`${pathToFileURL(path)}?readonly_shm=1`, path, true);
    const reader = { path, error };
    fullDiskReaders.add(reader);
    return {
      ...database,
      close() {
        fullDiskReaders.delete(reader);
        database.close();
      },
    };
  } catch {
    throw error;
  }
}

function openAt(location: string, path: string, readOnly: boolean): Database {
  let connection: DatabaseSync | undefined;
  const close = (): void => {
    connection?.close();
    connection = undefined;
  };
  try {
    if (readOnly && !statSync(path, { throwIfNoEntry: false }))
      throw new StoreError(
        `${dirname(path)} is not a data directory: ` +
          `it ${existsSync(dirname(path)) ? 'contains no ledger' : 'does not exist'}. ` +
          '`murmur train`, `murmur join` and `murmur init` create one.',
        { code: 'missing', path },
      );
    connection = new DatabaseSync(location, { readOnly });
    connection.exec(`PRAGMA busy_timeout = ${busyTimeoutMs}; PRAGMA trusted_schema = OFF;`);
    if (!readOnly)
      connection.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
        PRAGMA wal_autocheckpoint = ${checkpointPages}; PRAGMA journal_size_limit = ${walBytesKept};
        PRAGMA foreign_keys = ON;`);
    checkOrCreate(connection, path, readOnly);
    return accessTo(connection, path, close);
  } catch (error) {
    close();
    throw storeErrorOf(error, path);
  }
}

function checkOrCreate(connection: DatabaseSync, path: string, readOnly: boolean): void {
  const pragma = (name: string): unknown =>
    Object.values(connection.prepare(`PRAGMA ${name}`).get() ?? {})[0];
  const isNew = pragma('schema_version') === 0;
  if (isNew && readOnly)
    throw new StoreError(`Cannot read the ledger ${path}: the file is empty.`, {
      code: 'missing',
      path,
    });
  if (isNew) connection.exec(`BEGIN IMMEDIATE; ${schema} ${sentSchema} ${laterSchema} COMMIT;`);
  if (pragma('application_id') !== applicationId)
    throw new StoreError(`${path} is not a murmur ledger: it is another program's SQLite file.`, {
      code: 'corrupt',
      path,
    });
  checkFormat(path, pragma('user_version') as number);
  if (readOnly) return;
  if (pragma('user_version') !== storeFormat) addLaterTables(connection);
  if (statSync(path).size > checkedBytesMax) return;
  const verdict = pragma('quick_check(1)');
  if (verdict !== 'ok')
    throw new StoreError(
      `${path} is damaged (${verdict}). Restore a backup, or join the run again with an empty data directory.`,
      { code: 'corrupt', path, verdict },
    );
}

/** Earlier releases ignore these tables, so the format stays until a peer upgrades the directory. */
function addLaterTables(connection: DatabaseSync): void {
  connection.exec(laterSchema);
  if (connection.prepare("SELECT name FROM sqlite_master WHERE name = 'sent'").get()) return;
  connection.exec(`BEGIN IMMEDIATE; ${sentSchema}
    INSERT INTO facts (name, value) VALUES ('sentSince', ${Date.now()}); COMMIT;`);
}

/** SQLite has already rolled back after some errors (a full disk); then there is nothing left to do. */
function rollBack(connection: DatabaseSync): void {
  try {
    connection.exec('ROLLBACK');
  } catch {
    return;
  }
}

function accessTo(connection: DatabaseSync, path: string, close: () => void): Database {
  const statements = new Map<string, StatementSync>();
  let depth = 0;

  const prepared = (sql: string): StatementSync => {
    const statement = statements.get(sql) ?? connection.prepare(sql);
    statements.set(sql, statement);
    return statement;
  };
  // A second connection for such writes would empty this one's page cache with each commit.
  const withoutFlush = (work: () => void): void => {
    connection.exec('PRAGMA synchronous = NORMAL');
    try {
      work();
    } finally {
      connection.exec('PRAGMA synchronous = FULL');
    }
  };
  const atomically = <T>(work: () => T): T => {
    if (depth === 0) translated(path, () => connection.exec('BEGIN IMMEDIATE'));
    depth++;
    try {
      const result = work();
      if (depth === 1) translated(path, () => connection.exec('COMMIT'));
      return result;
    } catch (error) {
      if (depth === 1) rollBack(connection);
      throw error;
    } finally {
      depth--;
    }
  };

  return {
    run(sql, ...values) {
      translated(path, () => prepared(sql).run(...values));
    },
    runRelaxed(sql, ...values) {
      const run = (): unknown => prepared(sql).run(...values);
      translated(path, depth > 0 ? run : () => withoutFlush(run));
    },
    row: (sql, ...values) => translated(path, () => prepared(sql).get(...values) as Row | undefined),
    rows: (sql, ...values) => translated(path, () => prepared(sql).all(...values) as Row[]),
    each: (sql, values, visit) =>
      translated(path, () => {
        for (const row of prepared(sql).iterate(...values)) if (!visit(row as Row)) break;
      }),
    atomically,
    close: () => translated(path, close),
  };
}
