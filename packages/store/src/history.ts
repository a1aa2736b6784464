/**
 * Old snapshots that stay, so that a run can go back. They were written anyway, and cost only space. Each has a copy of
 * its ledger entry and ledger state, which outlives the pruning of the ledger and an amendment.
 */
import type { Cid } from '@murmuration/base';
import type { BlobIndex } from './blob-index.ts';
import type { Database } from './database.ts';
import { historyKept } from './defaults.ts';

/** θ after a round as an unchecked file, with the encoded ledger entry and ledger state of that round. */
export interface PastRound {
  readonly round: number;
  readonly runId: Cid;
  readonly path: string;
  readonly size: number;
  readonly entry: Uint8Array;
  readonly state: Uint8Array | undefined;
}

export interface History {
  /** The oldest first. */
  pastRounds(): readonly PastRound[];
  /** Bytes of those that are not kept for newcomers anyway. */
  historyBytes(): number;
  /** From now on these take at most so many bytes. */
  limitHistory(bytesMax: number): void;
  /** Removes the snapshots, the best state and the evaluated states of later rounds. Idempotent. */
  forgetRounds(after: number): void;
}

const described = `SELECT snapshot_height AS round, cid, facts.value AS run, bytes AS entry,
    (SELECT value FROM settings WHERE key = printf('state/%010d', snapshot_height)) AS state
  FROM blobs CROSS JOIN entries ON height = snapshot_height JOIN facts ON name = 'run' WHERE snapshot_height IS NOT NULL`;

/**
 * Thins rising rounds until their ages about double, and further down to `countMax`. The newest stays, and the oldest
 * goes last. It drops the round that leaves the smallest gap for its age, so repeated thinning leaves no hole.
 */
export function thinByAge(rounds: readonly number[], countMax: number): readonly number[] {
  const kept = [...rounds];
  const newest = rounds.at(-1) ?? 0;
  while (kept.length > 2) {
    const gaps = kept.slice(2).map((next, at) => (next - (kept[at] as number)) / (newest - next));
    const least = Math.min(...gaps);
    if (least > 1 && kept.length <= countMax) break;
    kept.splice(gaps.indexOf(least) + 1, 1);
  }
  return kept.slice(-countMax);
}

/** The table `history`. A row lapses with its file. */
export class HistoryIndex {
  bytesMax: number = Number.POSITIVE_INFINITY;
  readonly #database: Database;
  readonly #index: BlobIndex;

  constructor(database: Database, index: BlobIndex, readOnly: boolean) {
    this.#database = database;
    this.#index = index;
    if (readOnly || this.#hasTable()) return;
    database.atomically(() => {
      database.run(`CREATE TABLE history (round INTEGER PRIMARY KEY, cid TEXT NOT NULL, run TEXT NOT NULL,
        entry BLOB NOT NULL, state BLOB) STRICT`);
      database.run(`INSERT OR IGNORE INTO history ${described}`);
    });
  }

  /** A directory of an earlier release has none. */
  #hasTable(): boolean {
    return this.#database.row("SELECT name FROM sqlite_master WHERE name = 'history'") !== undefined;
  }

  rounds(): readonly PastRound[] {
    const sql = `${this.#hasTable() ? 'SELECT * FROM history' : described} ORDER BY round`;
    return this.#database.rows(sql).flatMap(({ round, cid, run, entry, state }) => {
      const { path, size } = this.#index.find(cid as Cid) ?? {};
      return path ? [{ round, runId: run, path, size, entry, state: state ?? undefined } as PastRound] : [];
    });
  }

  /** Adds a snapshot, if its entry is stored. */
  add(tensors: Cid): void {
    this.#database.run(`INSERT OR REPLACE INTO history ${described} AND cid = ?`, tensors);
  }

  /** Returns the paths that stay. The `free` newest do not count towards the limit. */
  thin(free: number): readonly string[] {
    const all = this.rounds();
    const countMax = Math.min(historyKept, free + Math.floor(this.bytesMax / (all[0]?.size || 1)));
    const rounds = all.map(({ round }) => round);
    const kept = countMax > free ? thinByAge(rounds, countMax) : rounds.slice(-free);
    this.#database.runRelaxed(
      'DELETE FROM history WHERE round NOT IN (SELECT value FROM json_each(?))',
      JSON.stringify(kept),
    );
    return all.filter(({ round }) => kept.includes(round)).map(({ path }) => path);
  }

  forget(after: number): void {
    this.#database.run('DELETE FROM history WHERE round > ?', after);
    for (const file of this.#index.snapshots()) if (file.height > after) this.#index.remove(file);
  }
}
