/** Measures a fine-tuning run's outcome: `kept` now and then, and whatever the final model lacks. Failures stop nothing. */

import type { Engine } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import type { Clock } from '../clock.ts';
import { keptEveryMs } from '../defaults.ts';
import { type Outcome, outcomeOf, putOutcome } from '../outcome.ts';

interface OutcomeWatchComponents {
  readonly clock: Clock;
  readonly engine: Pick<Engine, 'evaluate' | 'evaluateKept'>;
  readonly store: Pick<Store, 'metrics' | 'putMetric'>;
}

export class OutcomeWatch {
  readonly #components: OutcomeWatchComponents;
  #status: Outcome | undefined;
  #keptMs: number;
  #finalRound = 0;

  constructor(components: OutcomeWatchComponents) {
    this.#components = components;
    this.#keptMs = components.clock.now();
    this.#status = outcomeOf(components.store);
  }

  get status(): Outcome | undefined {
    return this.#status;
  }

  /** The engine stands at this round until the promise resolves. */
  async settled(round: number): Promise<void> {
    if (this.#components.clock.now() - this.#keptMs >= keptEveryMs) await this.#measureKept(round);
    this.#status = outcomeOf(this.#components.store);
  }

  /** The engine stands at this round while `isCurrent`: a late delta may make another one. */
  async measureFinal(round: number, isCurrent: () => boolean): Promise<void> {
    if (round === this.#finalRound) return;
    this.#finalRound = round;
    const { engine, store } = this.#components;
    if (this.#status?.kept?.round !== round) await this.#measureKept(round);
    const quizzed = this.#status?.recall?.round ?? round;
    if (quizzed < round - 1 && isCurrent()) {
      const quiz = await engine.evaluate({ part: 'held-out' }).catch(() => undefined);
      putOutcome(store, 'recall', round, quiz?.recall);
    }
    this.#status = outcomeOf(store);
  }

  async #measureKept(round: number): Promise<void> {
    const { engine, store } = this.#components;
    putOutcome(store, 'kept', round, await engine.evaluateKept().catch(() => undefined));
    this.#keptMs = this.#components.clock.now();
  }
}
