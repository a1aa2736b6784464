/** Measures a fine-tuning run's outcome: `kept` now and then, and whatever the final model lacks. Failures stop nothing. */

import type { Engine } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import type { Clock } from '../clock.ts';
import { comparedBytesMax, keptEveryMs } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { gainOf, type Outcome, outcomeOf, putOutcome } from '../outcome.ts';
import type { OwnTextWatch } from './own-text-watch.ts';

interface OutcomeWatchComponents {
  readonly clock: Clock;
  readonly engine: Pick<Engine, 'evaluate' | 'evaluateKept'>;
  readonly store: Pick<Store, 'metrics' | 'putMetric' | 'getSetting'>;
  readonly ownText?: OwnTextWatch | undefined;
  /** Only a run with replay measures `kept`. */
  readonly replays: boolean;
  /** Of a text classifier, whose only outcome is the comparison with a bag of words. */
  readonly comparesWords?: boolean;
  onEvent?(event: PeerEvent): void;
}

export class OutcomeWatch {
  readonly #components: OutcomeWatchComponents;
  #status: Outcome | undefined;
  #bagOfWords: Pick<Outcome, 'bagOfWords'> = {};
  #keptMs: number;
  #finalRound = 0;

  constructor(components: OutcomeWatchComponents) {
    this.#components = components;
    this.#keptMs = components.clock.now();
    this.#read();
  }

  get status(): Outcome | undefined {
    const status = { ...this.#status, ...this.#bagOfWords, ...this.#components.ownText?.figures };
    return Object.keys(status).length > 0 ? status : undefined;
  }

  #read(): void {
    const { store, comparesWords } = this.#components;
    if (comparesWords) return;
    const outcome = outcomeOf(store);
    // Study material has no held-out text.
    const gain = !outcome?.recall && gainOf(store);
    this.#status = { ...outcome, ...(gain && { gain }) };
  }

  /** The engine stands at this round until the promise resolves. */
  async settled(round: number): Promise<void> {
    const isDue = this.#components.clock.now() - this.#keptMs >= keptEveryMs;
    if (isDue) await this.#measureKept(round);
    this.#read();
    await this.#components.ownText?.settled(round, isDue);
  }

  /** The engine stands at this round while `isCurrent`: a late delta may make another one. */
  async measureFinal(round: number, isCurrent: () => boolean): Promise<void> {
    if (round !== this.#finalRound) await this.#complete(round, isCurrent);
    else if (this.#status?.gain && this.#status.gain.round < round) this.#read();
    await this.#components.ownText?.measureFinal(round, isCurrent);
  }

  async #complete(round: number, isCurrent: () => boolean): Promise<void> {
    this.#finalRound = round;
    const { engine, store, comparesWords } = this.#components;
    if (comparesWords) {
      const asked = { part: 'held-out', bytesMax: comparedBytesMax, withBagOfWords: true } as const;
      const { bagOfWords } = (await engine.evaluate(asked).catch(() => undefined)) ?? {};
      this.#bagOfWords = bagOfWords ? { bagOfWords: { ...bagOfWords, round } } : {};
      return;
    }
    if (this.#status?.kept?.round !== round) {
      this.#components.onEvent?.({ kind: 'measuring', round });
      await this.#measureKept(round);
    }
    const quizzed = this.#status?.recall?.round ?? round;
    if (quizzed < round - 1 && isCurrent()) {
      const quiz = await engine.evaluate({ part: 'held-out' }).catch(() => undefined);
      putOutcome(store, 'recall', round, quiz?.recall);
    }
    this.#read();
  }

  async #measureKept(round: number): Promise<void> {
    const { engine, store, replays } = this.#components;
    if (replays) putOutcome(store, 'kept', round, await engine.evaluateKept().catch(() => undefined));
    this.#keptMs = this.#components.clock.now();
  }
}
