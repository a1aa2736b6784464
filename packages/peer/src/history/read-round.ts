/** The common θ after any round that a store can rebuild. It only reads, so the peer may be running. */

import { type Cid, EngineError } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { nameVector, saveVector } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import { isRolledBack, runAt, type StoredRun, storedChain } from '../ledger/stored-chain.ts';
import { applyStored } from './apply-stored.ts';
import { availableRounds } from './available-rounds.ts';
import { type CertifiedRound, certifiedRound, type RoundSource, roundSources } from './round-sources.ts';
import { blocksOf, storedRuns } from './stored-runs.ts';

export interface RebuiltRound extends CertifiedRound {
  readonly parameters: Float32Array;
  /** Of a personal model: the hash that the ledger records for its round. */
  readonly shared?: Cid;
}

/** `lost` if a block or a delta is missing: an older source would need it too. */
async function replay(
  stored: StoredRun,
  source: RoundSource,
  round: number,
): Promise<Float32Array | 'damaged' | 'lost'> {
  const state = await source.read().catch((error) => {
    if (!(error instanceof EngineError)) throw error;
  });
  if (!state || state.height > round) return 'damaged';
  if (state.height === round) return state.parameters;
  for (const block of blocksOf(stored, state.height)) {
    if (!applyStored(stored, block, state.parameters)) break;
    if (block.height === round) return state.parameters;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return 'lost';
}

export function noRound(store: Store, round: number): PeerError {
  const { directory } = store;
  const last = store.lastHeight() ?? 0;
  const isRound = Number.isInteger(round) && round >= 0 && round <= last;
  const available = availableRounds(storedRuns(store), isRound ? round : -1);
  const loss = isRolledBack(storedChain(store), round)
    ? 'an amendment rolled it back'
    : 'its deltas are pruned or damaged';
  const cause = isRound ? loss : `the latest certified round is ${last}`;
  return new PeerError(
    `${directory} does not have round ${round}: ${cause}. Available rounds: ${available}.`,
    {
      code: 'no-round',
      directory,
      round,
      available,
    },
  );
}

async function rebuild(runs: readonly StoredRun[], round: number): Promise<RebuiltRound | undefined> {
  const stored = runAt(runs, round);
  const certified = stored && certifiedRound(stored, round);
  if (!certified) return undefined;
  const { first, run } = stored;
  // Only the newest amendment's parameters are pinned.
  const inherited: RoundSource = {
    round: first,
    async read() {
      const before = run.follows && (await rebuild(runs, run.follows.back ?? first - 1));
      return before && { height: first, parameters: before.parameters };
    },
  };
  for (const source of [inherited, ...roundSources(stored, round)].toReversed()) {
    if (source.round > round) continue;
    const parameters = await replay(stored, source, round);
    if (parameters === 'lost') break;
    if (parameters !== 'damaged' && nameVector(parameters).cid === certified.tensors)
      return { ...certified, parameters };
  }
  return undefined;
}

/** The parameters have the hash that the ledger records. Throws `PeerError` `no-round`. */
export async function readRound(store: Store, round: number): Promise<RebuiltRound> {
  const rebuilt = await rebuild(storedRuns(store), round);
  if (!rebuilt) throw noRound(store, round);
  return rebuilt;
}

/** Writes the common θ after a round as a raw file, and returns its verified name. Throws `PeerError` `no-round`. */
export async function writeRound(store: Store, round: number, path: string): Promise<Cid> {
  const { parameters, tensors } = await readRound(store, round);
  saveVector(path, parameters);
  return tensors;
}
