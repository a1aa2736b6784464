/** The stored personal model: the shared model of one round, after local fine-tuning on the owner's data. */
import { join } from 'node:path';
import { type Cid, EngineError, type RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { localModelAt, readVector } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import { isRolledBack, storedChain } from '../ledger/stored-chain.ts';
import type { RebuiltRound } from './read-round.ts';
import { recordedRound } from './round-sources.ts';

export interface PersonalFacts {
  /** The round of the shared model that it began with, and the hash of that model. */
  readonly round: number;
  readonly shared: Cid;
  /** The paths that it was trained on. */
  readonly data: readonly string[];
}

export const personalFolder = (directory: string): string => join(directory, 'personal');
export const personalPath = (directory: string): string => join(personalFolder(directory), 'model');

const missing = ({ directory }: Store, cause: string): PeerError =>
  new PeerError(
    `Cannot use the personal model of ${directory}: ${cause}. Run a command with --personal, or call trainPersonal().`,
    { code: 'no-round', directory },
  );

/** Throws `PeerError` `no-round`. */
export function personalState(store: Store, run: RunConfig): RebuiltRound {
  const saved = localModelAt<PersonalFacts>(personalPath(store.directory));
  if (!saved) throw missing(store, 'it has not been trained');
  const { round, shared, path, tensors } = saved;
  const certified = recordedRound(store, round);
  if (certified?.tensors !== shared || isRolledBack(storedChain(store), round))
    throw missing(store, `its round ${round} was rolled back or pruned`);
  try {
    const parameters = readVector(path, run.initial.parameters, tensors);
    return { ...certified, tensors, shared, stateRoot: null, parameters };
  } catch (error) {
    throw error instanceof EngineError ? missing(store, 'its file is damaged') : error;
  }
}
