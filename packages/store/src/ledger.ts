import type { Cid } from '@murmuration/base';
import type { Database, Row } from './database.ts';
import { entriesPerPage, statesKept } from './defaults.ts';
import { StoreError } from './errors.ts';
import { factOf, putFact } from './facts.ts';
import { createLineage, genesisHeightIn, type Lineage, lineageIn } from './lineage.ts';
import { metricsThinner } from './thin-metrics.ts';

/** Keys of what belongs to a recovery, and not to the regular chain. */
const recoveryPrefix = 'recovery/';

/** Bytes under a key that must survive a crash: a vote, a proposal, a contribution. */
export interface StoredRecord {
  readonly key: string;
  readonly height: number;
  readonly bytes: Uint8Array;
}

/** One certified block of the ledger. */
export interface StoredEntry {
  readonly height: number;
  readonly bytes: Uint8Array;
}

/** What must survive a crash until the ledger says it, or nobody needs it. */
export interface Records {
  /** Replaces the record of the same key. */
  putRecord(record: StoredRecord): void;
  /** In the order in which they were put last. */
  records(): StoredRecord[];
  /** Deletes records below a height: those whose keys begin with `prefix` (`recovery/`) or, without it, all others. */
  forgetRecords(belowHeight: number, prefix?: 'recovery/'): void;
}

/** The certified chain, and what it says after its newest blocks. */
export interface Entries {
  /**
   * Entries are contiguous; putting one that is there already with the same bytes does nothing. Throws `gap` if the
   * entry does not follow the last one, `conflict` if another one is stored at its height.
   */
  putEntry(entry: StoredEntry): void;
  /** At most `countMax` entries and `bytesMax` bytes, starting with `fromHeight`; none if that height is not stored. */
  entries(fromHeight: number, countMax: number, bytesMax?: number): StoredEntry[];
  /** The same, but also of the runs that this one amends. An amendment's height has no entry, and ends the list. */
  chainEntries(fromHeight: number, countMax: number, bytesMax?: number): StoredEntry[];
  /** All entries from a height on (absent: from the first one), as far as each follows the one before. */
  everyEntry(fromHeight?: number): Iterable<StoredEntry>;
  /** Stores the ledger state after a block; the newest `statesKept` by height are kept. */
  putState(height: number, bytes: Uint8Array): void;
  state(height: number): Uint8Array | undefined;
  firstHeight(): number | undefined;
  /** Of an amended run without entries: that of its genesis. */
  lastHeight(): number | undefined;
  /**
   * Lets the ledger begin at `firstHeight`, and removes the entries between `above` and it. Those of stored snapshots and
   * of the `kept` heights can still be read singly.
   */
  pruneEntries(above: number, firstHeight: number, kept: readonly number[]): void;
}

/** Small facts: run settings, known addresses, invitation. */
export interface Settings {
  /** Small facts: run settings, known addresses, invitation. */
  getSetting(key: string): Uint8Array | undefined;
  putSetting(key: string, value: Uint8Array): void;
  /** `*` matches any text. */
  removeSettings(pattern: string): void;
}

/** Numbers for charts. */
export interface Metrics {
  /**
   * One value per name and height, the last one counts. Survives the process; a power failure may take the last few.
   * A bounded retention thins the rounds before the latest 2,048.
   */
  putMetric(metric: {
    readonly height: number;
    readonly name: string;
    readonly value: number;
    readonly timeMs: number;
  }): void;
  /** By height, from `from` on, and up to `to`. */
  metrics(
    name: string,
    from?: number,
    to?: number,
  ): { readonly height: number; readonly value: number; readonly timeMs: number }[];
}

/** The part of a store that lives in `ledger.sqlite` alone. */
export interface Ledger extends Records, Entries, Settings, Metrics, Lineage {
  readonly runId: Cid | undefined;
  /** Binds the folder to a run; throws `StoreError` `other-run` if it has another. */
  bindRun(runId: Cid): void;
  /**
   * Makes all changes of `work` (which is synchronous) durable together, or none: one wait for the disk instead of
   * many.
   */
  atomically<T>(work: () => T): T;
}

/** For LIMIT, where a negative number would mean all. */
const rowsAtMost = (count: number): number =>
  Math.max(0, Math.min(Math.floor(count), Number.MAX_SAFE_INTEGER));

/** Keys in the order of heights. */
const stateKey = (height: number): string => `state/${String(height).padStart(10, '0')}`;

/** Records, entries, settings and metrics in the database of the folder `directory`. Methods throw `StoreError`. */
export function createLedger(database: Database, directory: string, isBounded: () => boolean): Ledger {
  const runId = (): Cid | undefined => factOf(database, 'run') as Cid | undefined;
  return {
    get runId() {
      return runId();
    },
    bindRun(run) {
      const bound = runId();
      if (lineageIn(database).some((each) => each.runId === run)) return;
      if (bound !== undefined)
        throw new StoreError(`${directory} belongs to run ${bound}, not to run ${run}.`, {
          code: 'other-run',
          directory,
          expected: run,
          found: bound,
        });
      putFact(database, 'run', run);
    },
    ...createLineage(database),
    ...recordsIn(database),
    ...entriesIn(database),
    ...statesIn(database),
    ...settingsIn(database),
    ...metricsIn(database, metricsThinner(database, isBounded)),
    atomically: (work) => database.atomically(work),
  };
}

const recordsIn = (database: Database): Records => ({
  putRecord({ key, height, bytes }) {
    const sql = 'INSERT OR REPLACE INTO records (key, height, bytes) VALUES (?, ?, ?)';
    database.run(sql, key, height, bytes);
  },
  records: () =>
    database.rows('SELECT key, height, bytes FROM records ORDER BY id').map((row) => ({
      key: row.key as string,
      height: row.height as number,
      bytes: row.bytes as Uint8Array,
    })),
  forgetRecords(belowHeight, prefix) {
    const which = prefix ? 'key GLOB ?' : 'key NOT GLOB ?';
    database.run(`DELETE FROM records WHERE height < ? AND ${which}`, belowHeight, `${recoveryPrefix}*`);
  },
});

function entriesIn(database: Database): Omit<Entries, 'putState' | 'state'> {
  const heightOf = (row: Row | undefined): number | undefined =>
    (row?.height ?? undefined) as number | undefined;
  const floor = (): number => genesisHeightIn(database) ?? -1;
  const chainEntries: Entries['entries'] = (fromHeight, countMax, bytesMax = Number.POSITIVE_INFINITY) =>
    readEntries(database, fromHeight, countMax, bytesMax);
  const entries: Entries['entries'] = (fromHeight, ...limits) =>
    fromHeight > floor() ? chainEntries(fromHeight, ...limits) : [];
  const pruned = (): number => Math.max(floor(), Number(factOf(database, 'firstHeight') ?? 0) - 1);
  const lastHeight = (): number | undefined =>
    heightOf(database.row('SELECT max(height) AS height FROM entries WHERE height > ?', pruned()));
  const firstHeight = (): number | undefined =>
    heightOf(database.row('SELECT min(height) AS height FROM entries WHERE height > ?', pruned()));
  return {
    putEntry: (entry) => database.atomically(() => putEntry(database, entry, lastHeight())),
    entries,
    chainEntries,
    *everyEntry(fromHeight = firstHeight() ?? 1) {
      for (let height = fromHeight; ;) {
        const page = entries(height, entriesPerPage);
        if (page.length === 0) return;
        yield* page;
        height += page.length;
      }
    },
    firstHeight,
    lastHeight: () => lastHeight() ?? genesisHeightIn(database),
    pruneEntries: (above, first, kept) =>
      database.atomically(() => {
        const sql = `DELETE FROM entries WHERE height > ? AND height < ? AND height NOT IN
          (SELECT value FROM json_each(?) UNION SELECT snapshot_height FROM blobs WHERE snapshot_height IS NOT NULL)`;
        database.run(sql, above, first, JSON.stringify(kept));
        putFact(database, 'firstHeight', first);
        putFact(database, 'nextHeight', first);
      }),
  };
}

/** The last few ledger states lie among the settings. */
const statesIn = (database: Database): Pick<Entries, 'putState' | 'state'> => ({
  putState: (height, bytes) =>
    database.atomically(() => {
      database.run('INSERT OR REPLACE INTO settings (key, value) VALUES (?, ?)', stateKey(height), bytes);
      database.run(
        `DELETE FROM settings WHERE key GLOB 'state/*' AND key NOT IN
          (SELECT key FROM settings WHERE key GLOB 'state/*' ORDER BY key DESC LIMIT ${statesKept})`,
      );
    }),
  state: (height) => settingOf(database, stateKey(height)),
});

const settingOf = (database: Database, key: string): Uint8Array | undefined =>
  database.row('SELECT value FROM settings WHERE key = ?', key)?.value as Uint8Array | undefined;

const settingsIn = (database: Database): Settings => ({
  getSetting: (key) => settingOf(database, key),
  removeSettings: (pattern) => database.run('DELETE FROM settings WHERE key GLOB ?', pattern),
  putSetting(key, value) {
    database.run(
      `INSERT INTO settings (key, value) VALUES (?, ?)
       ON CONFLICT (key) DO UPDATE SET value = excluded.value WHERE value != excluded.value`,
      key,
      value,
    );
  },
});

const metricsIn = (database: Database, thin: (height: number) => void): Metrics => ({
  putMetric({ height, name, value, timeMs }) {
    const sql = 'INSERT OR REPLACE INTO metrics (name, height, value, time_ms) VALUES (?, ?, ?, ?)';
    database.runRelaxed(sql, name, height, value, timeMs);
    thin(height);
  },
  metrics: (name, from = 0, to = Number.MAX_SAFE_INTEGER) =>
    database
      .rows(
        'SELECT height, value, time_ms FROM metrics WHERE name = ? AND height BETWEEN ? AND ? ORDER BY height',
        name,
        from,
        to,
      )
      .map((row) => ({
        height: row.height as number,
        value: (row.value ?? Number.NaN) as number,
        timeMs: row.time_ms as number,
      })),
});

function readEntries(
  database: Database,
  fromHeight: number,
  countMax: number,
  bytesMax: number,
): StoredEntry[] {
  const found: StoredEntry[] = [];
  let bytesLeft = bytesMax;
  const sql = 'SELECT height, bytes FROM entries WHERE height >= ? ORDER BY height LIMIT ?';
  database.each(sql, [fromHeight, rowsAtMost(countMax)], (row) => {
    const bytes = row.bytes as Uint8Array;
    const height = row.height as number;
    bytesLeft -= bytes.length;
    if (bytesLeft < 0 || height !== fromHeight + found.length) return false;
    found.push({ height, bytes });
    return true;
  });
  return found;
}

function putEntry(database: Database, { height, bytes }: StoredEntry, last: number | undefined): void {
  const next = last === undefined ? (factOf(database, 'nextHeight') as number | undefined) : last + 1;
  if (next === undefined || height === next) {
    database.run('INSERT INTO entries (height, bytes) VALUES (?, ?)', height, bytes);
    return;
  }
  const there = database.row('SELECT bytes FROM entries WHERE height = ?', height)?.bytes;
  if (!there)
    throw new StoreError(`Cannot append the ledger entry of height ${height}: the next height is ${next}.`, {
      code: 'gap',
      expected: next,
      height,
    });
  if (Buffer.compare(there as Uint8Array, bytes) !== 0)
    throw new StoreError(`Another ledger entry is already certified at height ${height}.`, {
      code: 'conflict',
      height,
    });
}
