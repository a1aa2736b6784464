/**
 * A directory records its retention when it is created, and only its owner changes it. A later limit needs a new value
 * here, so that it never reaches data that were stored without it.
 */
import type { Database } from './database.ts';
import { factOf, putFact } from './facts.ts';

/** `full` limits only the bytes of blobs. `bounded` also limits their number, the metrics and the ledger. */
export type Retention = 'full' | 'bounded';

export interface Retaining {
  /** `full` while the store is opened as an archive. Up to 0.7.0 none was recorded, which prunes as `full` does. */
  retention(): Retention | undefined;
  putRetention(retention: Retention): void;
}

export const createRetaining = (database: Database, isArchive: boolean): Retaining => ({
  retention: () => (isArchive ? 'full' : (factOf(database, 'retention') as Retention | undefined)),
  putRetention: (retention) => putFact(database, 'retention', retention),
});
