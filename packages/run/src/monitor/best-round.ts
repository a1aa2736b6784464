import { type RunConfig, unitOf } from '@murmuration/base';
import type { MeasuredRound } from '@murmuration/peer';
import { type BestState, readStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { Participants } from './participants.ts';

/** The shared model's validation losses on one peer, and the round with the lowest. */
export interface BestRound {
  readonly run: RunConfig;
  /** For text, losses are in nats per byte. */
  readonly unit: 'tokens' | 'samples';
  readonly best: MeasuredRound;
  /** Every round that was measured, the oldest first. */
  readonly rounds: readonly MeasuredRound[];
  /** The round that the option `best` gives: the best one that is saved or can be recomputed. */
  readonly available?: MeasuredRound | undefined;
  /** The round that commands use by default, if the run has converged and its peers agree on an earlier one. */
  readonly agreed?: number | undefined;
  /** The parameters of the best saved round, if the file exists. */
  readonly state: BestState | undefined;
  /** The run weights several peers by samples, so one peer's split cannot choose the round. */
  readonly isPooled?: true;
}

/**
 * Returns the round with a peer's lowest validation loss. The peer may be running. Throws `RunError` `no-best` if no
 * round has been evaluated.
 */
export async function bestRound(directory: string): Promise<BestRound> {
  const { bestOf, measuredRounds, agreedModel, bestReplay } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    const rounds = measuredRounds(store);
    const best = bestOf(rounds);
    if (!best)
      throw new RunError(
        `${directory} has no validation loss yet. A training peer evaluates the shared model periodically, ` +
          'starting after a few rounds, unless its dataset is too small for a validation split.',
        { code: 'no-best', directory },
      );
    const state = store.bestState();
    const found = bestReplay(store, run) ?? state;
    const available = found && { round: found.round, loss: found.loss };
    const participants = new Participants(run, store);
    while (run.aggregation.weights === 'samples' && participants.follow(store));
    return {
      run,
      unit: unitOf(run),
      best,
      rounds,
      state,
      available,
      agreed: (await agreedModel(store, run))?.round,
      ...(participants.arePooled && { isPooled: true }),
    };
  });
}
