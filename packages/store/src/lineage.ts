/** The amendments that a folder has followed. Heights continue, so the entries of all its runs share one table. */
import type { Cid } from '@murmuration/base';
import type { Database } from './database.ts';
import { factOf, putFact } from './facts.ts';

/** A run of the chain, and the height of its genesis block. */
export interface LineageRun {
  readonly runId: Cid;
  readonly height: number;
}

export interface Move extends LineageRun {
  /** Metrics of later rounds are removed. */
  readonly keptRound: number;
  /** The keys of settings that end with the run. `*` matches any text. */
  readonly lapsed: readonly string[];
}

export interface Lineage {
  /** From the first run to the current one. */
  lineage(): readonly LineageRun[];
  /** Makes the folder the successor's, in one transaction. */
  moveTo(move: Move): void;
}

export function lineageIn(database: Database): readonly LineageRun[] {
  const stored = factOf(database, 'lineage') as string | undefined;
  if (stored) return JSON.parse(stored);
  const runId = factOf(database, 'run') as Cid | undefined;
  return runId ? [{ runId, height: 0 }] : [];
}

/** `undefined` unless the run is a successor. */
export const genesisHeightIn = (database: Database): number | undefined =>
  factOf(database, 'genesis') as number | undefined;

export const createLineage = (database: Database): Lineage => ({
  lineage: () => lineageIn(database),
  moveTo: ({ runId, height, keptRound, lapsed }) =>
    database.atomically(() => {
      putFact(database, 'lineage', JSON.stringify([...lineageIn(database), { runId, height }]));
      putFact(database, 'run', runId);
      putFact(database, 'genesis', height);
      putFact(database, 'firstHeight', height + 1);
      putFact(database, 'nextHeight', height + 1);
      database.run('DELETE FROM entries WHERE height >= ?', height);
      database.run('DELETE FROM metrics WHERE height > ?', keptRound);
      database.run('DELETE FROM records');
      database.run('DELETE FROM retained');
      for (const key of ['state/*', ...lapsed]) database.run('DELETE FROM settings WHERE key GLOB ?', key);
    }),
});
