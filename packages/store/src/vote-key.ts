import { join } from 'node:path';
import type { PeerId } from '@murmuration/base';
import { removeFile } from '@murmuration/system';
import type { Database } from './database.ts';
import { factOf, putFact } from './facts.ts';
import { createKeyFile, type Identity, readIdentity } from './identity.ts';

/** The Ed25519 key that a peer's votes are signed with. */
export interface VoteKey {
  /** The public key in the form of a peer id. */
  readonly key: PeerId;
  /** How often it was renewed in this folder; the key of generation 0 is the identity's. */
  readonly generation: number;
  sign(bytes: Uint8Array): Uint8Array;
}

const pathOf = (directory: string): string => join(directory, 'vote-key');
const generationOf = (database: Database): number => (factOf(database, 'voteKey') as number | undefined) ?? 0;

/** The key of the folder's newest generation; that of generation 0 is the identity's. */
export function readVoteKey(directory: string, database: Database, identity: Identity): VoteKey {
  const generation = generationOf(database);
  const { peer, sign } = generation === 0 ? identity : readIdentity(pathOf(directory));
  return { key: peer, generation, sign };
}

/** Makes the key of the next generation; durable when it returns. */
export function createVoteKey(directory: string, database: Database): void {
  const path = pathOf(directory);
  removeFile(path);
  createKeyFile(path);
  putFact(database, 'voteKey', generationOf(database) + 1);
}
