/**
 * R157: The round whose model is a converged run's result. Each author that has overfitted names its best round, and the
 * latest of these counts, so that no site loses what it has gained.
 */
import { join } from 'node:path';
import type { RunConfig } from '@murmuration/base';
import { improvingHeights, readLedgerEntry } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { saveVector } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import { runAt, storedChain } from '../ledger/stored-chain.ts';
import { type RebuiltRound, readRound } from './read-round.ts';

export const restoresBest = ({ trusted, aggregation }: RunConfig): boolean =>
  trusted?.restoreBest === true && aggregation.weights !== 'samples';

/** Nothing where that is the latest round. */
export function agreedRound(store: Store, run: RunConfig): number | undefined {
  if (!restoresBest(run)) return undefined;
  const [chain, last] = [storedChain(store), store.lastHeight() ?? 0];
  const heard = new Set<string>();
  let [agreed, newest] = [0, 0];
  for (let height = last; height > agreed; height--) {
    const stored = runAt(chain, height);
    if (stored?.first === height && stored.run.follows?.back === undefined) continue;
    const [entry] = stored && height > stored.first ? store.chainEntries(height, 1) : [];
    // Before a rollback, or pruned: anybody may have trained there.
    if (!stored || entry?.height !== height) return height + 1 < newest ? height + 1 : undefined;
    const { contributions } = readLedgerEntry(entry.bytes, stored.runId);
    for (const { author, testimony } of contributions.toSorted((a, b) => b.baseHeight - a.baseHeight)) {
      if (heard.has(author)) continue;
      if (testimony?.improving && last - height < improvingHeights) return undefined;
      heard.add(author);
      newest ||= height;
      agreed = Math.max(agreed, Math.min(height, testimony?.best ?? height));
    }
  }
  return agreed < newest ? agreed : undefined;
}

/** Its model, unless this peer cannot recompute that. */
export async function agreedModel(store: Store, run: RunConfig): Promise<RebuiltRound | undefined> {
  const round = agreedRound(store, run);
  try {
    return round === undefined ? undefined : await readRound(store, round);
  } catch (error) {
    if (error instanceof PeerError && error.code === 'no-round') return undefined;
    throw error;
  }
}

/** Saves it, so that it outlasts the pruning of deltas, and is in backups. A run's evaluations use the same files. */
export async function keepAgreedModel(store: Store, run: RunConfig): Promise<void> {
  const round = agreedRound(store, run);
  if (!round || run.evaluation || store.bestState()?.round === round || store.evaluatedState(round)) return;
  const model = await agreedModel(store, run);
  if (!model) return;
  const path = join(store.directory, 'engine', 'agreed');
  saveVector(path, model.parameters);
  await store.keepEvaluatedState({ round, path }, []);
}
