/** The stored parameters from which earlier rounds can be replayed. */

import { join } from 'node:path';
import { type Cid, EngineError } from '@murmuration/base';
import { checkpointPosition, openStoredModel } from '@murmuration/engine';
import { genesisBlockId, readLedgerEntry } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { readVector } from '@murmuration/system';
import { toString as textOf } from 'uint8arrays/to-string';
import { isCertified } from '../ledger/blocks-after.ts';
import type { StoredRun } from '../ledger/stored-chain.ts';
import { runFiles } from '../run-files.ts';
import { storedRuns } from './stored-runs.ts';

/** What the ledger records of a round. */
export interface CertifiedRound {
  readonly round: number;
  readonly runId: Cid;
  readonly block: Cid;
  readonly tensors: Cid;
  /** Hex; `null` for a genesis block, and where the entry is pruned. */
  readonly stateRoot: string | null;
}

export interface RoundSource {
  readonly round: number;
  /** Throws `EngineError` if it is damaged or gone. */
  read(): Promise<{ readonly height: number; readonly parameters: Float32Array } | undefined>;
}

/** From the ledger, or from what was kept with its parameters. */
export function certifiedRound(
  { run, runId, store, first, last }: StoredRun,
  round: number,
): CertifiedRound | undefined {
  if (!(round >= first && round <= last)) return undefined;
  if (round === first)
    return {
      round,
      runId,
      block: genesisBlockId(runId),
      tensors: (run.follows ?? run.initial).tensors,
      stateRoot: null,
    };
  const entry =
    store.chainEntries(round, 1)[0]?.bytes ??
    store.pastRounds().find((past) => past.round === round && past.runId === runId)?.entry;
  if (entry) {
    const { id, tensors, stateRoot } = readLedgerEntry(entry, runId);
    return { round, runId, block: id, tensors, stateRoot: textOf(stateRoot, 'base16') };
  }
  const best = store.bestState();
  return best?.round === round
    ? { round, runId, block: best.block, tensors: best.tensors, stateRoot: null }
    : undefined;
}

/** The same, in whichever run of the store's chain the round is. */
export const recordedRound = (store: Store, round: number): CertifiedRound | undefined =>
  storedRuns(store)
    .map((stored) => certifiedRound(stored, round))
    .find(Boolean);

function checkpointHeight(directory: string, runId: Cid): number | undefined {
  try {
    return checkpointPosition(directory, runId)?.height;
  } catch (error) {
    if (error instanceof EngineError) return undefined;
    throw error;
  }
}

/** The oldest first. `wanted` is the round that they are needed for. */
export function roundSources(stored: StoredRun, wanted: number): readonly RoundSource[] {
  const { run, runId, store, first, last } = stored;
  const directory = join(store.directory, 'engine');
  const model = async () => {
    const graph = (await store.getBlob(run.model.graph)) ?? new Uint8Array();
    return openStoredModel({ run, runId, graph, ...runFiles(run, store), directory });
  };
  const sources: RoundSource[] = [];
  if (first === 0 && run.initial.seed !== undefined)
    sources.push({ round: 0, read: async () => (await model()).initialState() });
  const saved = runId === store.runId ? checkpointHeight(directory, runId) : undefined;
  if (saved !== undefined && saved >= first) {
    const round = Math.min(saved, last);
    sources.push({
      round,
      read: async () => (await model()).stateAt(round, (at) => isCertified(store, runId, at)),
    });
  }
  const best = store.bestState();
  const inherited = runId !== store.runId && certifiedRound(stored, last);
  const files = [
    ...(inherited ? [{ round: last, path: store.blobPath(inherited.tensors) }] : []),
    { round: first, path: store.blobPath((run.follows ?? run.initial).tensors) },
    { round: wanted, path: store.evaluatedState(wanted) },
    ...(best ? [best] : []),
    ...store.pastRounds(),
  ];
  for (const { round, path } of files) {
    const tensors = path && certifiedRound(stored, round)?.tensors;
    if (path && tensors)
      sources.push({
        round,
        read: async () => ({ height: round, parameters: readVector(path, run.initial.parameters, tensors) }),
      });
  }
  return sources.sort((a, b) => a.round - b.round);
}
