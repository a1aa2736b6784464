/** Measures how much of its gain the model has kept while this peer was away, before its own deltas restore it. */
import type { Engine } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { absentRoundsMin } from '../defaults.ts';
import { measuredCurve } from '../measured-rounds.ts';
import { putOutcome } from '../outcome.ts';
import { measuredBytes } from './held-out-loss.ts';
import { measureLoss } from './measure-loss.ts';

/** The function is called with each round at which the engine stands, but not while it catches up. */
export function watchReturn(
  config: Parameters<typeof measureLoss>[1]['config'],
  engine: Pick<Engine, 'evaluate'>,
  store: Pick<Store, 'metrics' | 'putMetric' | 'getSetting' | 'lastHeight'>,
): (round: number) => Promise<void> {
  let followed = store.lastHeight() ?? 0;
  return async (round) => {
    const hasReturned = round >= followed + absentRoundsMin;
    followed = round;
    const contributed = hasReturned && store.metrics('loss', 1).at(-1)?.height;
    if (!contributed || round < contributed + absentRoundsMin) return;
    const { rounds, sample } = measuredCurve(store, undefined, 0, contributed);
    const [first, left] = [rounds[0], rounds.at(-1)];
    if (first?.round !== 0 || !left || left.loss >= first.loss) return;
    const now = await measureLoss(engine, { config, set: undefined, bytesMax: measuredBytes(store) }).catch(
      () => undefined,
    );
    if (now?.sample === sample)
      putOutcome(store, 'retained', round, Math.max(0, first.loss - now.loss) / (first.loss - left.loss));
  };
}
