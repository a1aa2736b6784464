/** Measures how much of its gain the model has kept while this peer was away, before its own deltas restore it. */
import type { Engine } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { absentRoundsMin } from '../defaults.ts';
import { measuredCurve } from '../measured-rounds.ts';
import { type Outcome, putOutcome } from '../outcome.ts';
import { measuredBytes } from './held-out-loss.ts';
import { measureLoss } from './measure-loss.ts';

interface ReturnWatchComponents {
  readonly config: Parameters<typeof measureLoss>[1]['config'];
  readonly engine: Pick<Engine, 'evaluate'>;
  readonly store: Pick<Store, 'metrics' | 'putMetric' | 'getSetting' | 'lastHeight'>;
}

export class ReturnWatch {
  retained: Outcome['retained'];
  readonly #components: ReturnWatchComponents;
  #followed: number;

  constructor(components: ReturnWatchComponents) {
    const saved = components.store.metrics('retained', 1).at(-1);
    this.retained = saved && { round: saved.height, share: saved.value };
    this.#components = components;
    this.#followed = components.store.lastHeight() ?? 0;
  }

  /** For each round at which the engine stands, but not while it catches up. */
  async settled(round: number): Promise<void> {
    const { config, engine, store } = this.#components;
    const hasReturned = round >= this.#followed + absentRoundsMin;
    this.#followed = round;
    const contributed = hasReturned && store.metrics('loss', 1).at(-1)?.height;
    if (!contributed || round < contributed + absentRoundsMin) return;
    const { rounds, sample } = measuredCurve(store, undefined, 0, contributed);
    const [first, left] = [rounds[0], rounds.at(-1)];
    if (first?.round !== 0 || !left || left.loss >= first.loss) return;
    const now = await measureLoss(engine, { config, set: undefined, bytesMax: measuredBytes(store) }).catch(
      () => undefined,
    );
    if (now?.sample !== sample) return;
    const share = (first.loss - now.loss) / (first.loss - left.loss);
    this.retained = { round, share: Math.min(1, Math.max(0, share)) };
    putOutcome(store, 'retained', round, this.retained.share);
  }
}
