/** The write budget skips some best states. Those can be replayed from an earlier file, while the deltas are stored. */
import type { RunConfig } from '@murmuration/base';
import type { Block } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { LedgerFollower } from '../ledger/blocks-after.ts';
import { measuredCurve } from '../measured-rounds.ts';
import type { KeptState } from './kept-state.ts';

interface Replay {
  readonly round: number;
  readonly loss: number;
  /** The blocks lead from this file to the round. */
  readonly from: KeptState;
  readonly blocks: readonly Block[];
  /** Throws `PeerError` `no-best` if applying them has ended at an earlier round. */
  check(reached: number): void;
}

/** The best of the rounds that can be replayed, if it is better than the saved best state. */
export function bestReplay(store: Store, run: RunConfig): Replay | undefined {
  const [{ runId }, saved] = [store, store.bestState()];
  const { sample, rounds } = measuredCurve(store, undefined, 1);
  const better = rounds.filter(({ loss }) => saved?.sample !== sample || loss < saved.loss);
  const last = better.at(-1);
  if (!runId || !last) return undefined;
  const losses = new Map(better.map(({ round, loss }) => [round, loss]));
  // The entries after the saved state may be pruned, or of an amended run.
  const start = Math.max(saved?.round ?? 0, (store.firstHeight() ?? 1) - 1);
  let chain: { readonly from: KeptState; readonly blocks: Block[] } | undefined =
    saved?.round === start ? { from: saved, blocks: [] } : undefined;
  let best: Omit<Replay, 'check'> | undefined;
  for (const block of new LedgerFollower(store, { run, runId }).blocksAfter(start)) {
    const { height: round, id, tensors, execution } = block;
    if (round > last.round) break;
    const path = store.blobPath(tensors);
    if (path) chain = { from: { round, block: id, tensors, path }, blocks: [] };
    else if (chain && execution.inputs.every(({ blob }) => store.blobPath(blob))) chain.blocks.push(block);
    else chain = undefined;
    const loss = losses.get(round);
    if (chain && loss !== undefined && (!best || loss < best.loss)) best = { round, loss, ...chain };
  }
  if (!best) return undefined;
  const { round, from, blocks } = best;
  return {
    ...best,
    blocks: blocks.slice(0, round - from.round),
    check(reached) {
      if (reached < round)
        throw new PeerError(
          `Cannot recompute the best round, ${round}: a delta of round ${reached + 1} in ${store.directory} is damaged or was just pruned. Try again, or omit --best.`,
          { code: 'no-best', directory: store.directory },
        );
    },
  };
}
