import type { Database } from './database.ts';

type Fact =
  | 'run'
  | 'lineage'
  | 'genesis'
  | 'peer'
  | 'firstHeight'
  | 'nextHeight'
  | 'voteKey'
  | 'mark'
  | 'marking'
  | 'retention'
  | 'sentSince';

/** A fact about the folder itself, such as the run and the peer that it belongs to. */
export function factOf(database: Database, name: Fact): string | number | undefined {
  return (database.row('SELECT value FROM facts WHERE name = ?', name)?.value ?? undefined) as
    | string
    | number
    | undefined;
}

/** Replaces a fact about the folder. */
export function putFact(database: Database, name: Fact, value: string | number): void {
  database.run('INSERT OR REPLACE INTO facts (name, value) VALUES (?, ?)', name, value);
}
