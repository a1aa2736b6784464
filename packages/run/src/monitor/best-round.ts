import { type RunConfig, unitOf } from '@murmuration/base';
import type { MeasuredRound } from '@murmuration/peer';
import type { BestState } from '@murmuration/store';
import { readStore } from '@murmuration/store/internal';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { Participants } from './participants.ts';

/** How the common model did on the held-out data of a folder's peer. */
export interface BestRound {
  readonly run: RunConfig;
  /** Of text the losses are nats per byte. */
  readonly unit: 'tokens' | 'samples';
  readonly best: MeasuredRound;
  /** Every round that was measured, the oldest first. */
  readonly rounds: readonly MeasuredRound[];
  /** The round that the option `best` gives: the best one that is saved or can be replayed. */
  readonly available?: MeasuredRound | undefined;
  /** θ of the best round that was saved, if its file is there. */
  readonly state: BestState | undefined;
  /** The run weights several peers by samples, so one peer's split cannot choose the round. */
  readonly isPooled?: true;
}

/**
 * Which round was best on the held-out data of a folder's peer, which may be running. Throws `RunError` `no-best` where
 * none was measured.
 */
export async function bestRound(directory: string): Promise<BestRound> {
  const { bestOf, measuredRounds } = await import('@murmuration/peer');
  const { bestReplay } = await import('@murmuration/peer/internal');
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
      ...(participants.arePooled && { isPooled: true }),
    };
  });
}
