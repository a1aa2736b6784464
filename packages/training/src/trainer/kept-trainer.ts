/**
 * A trainer that is started again whenever it has stopped, later each time. Who wants to give it orders waits for a turn:
 * it does one thing at a time.
 */
import { type Trainer, TrainerError } from '@murmuration/trainer';
import { restartSecondsMax } from '../defaults.ts';
import type { TrainingTrouble } from '../trouble.ts';

/** The trainer, for somebody alone. */
export interface Turn {
  readonly trainer: Trainer;
  /** Aborted when an evaluation waits: the peer applies no block until it has validated. */
  readonly interrupted: AbortSignal;
  /** An order has come to its end. */
  worked(): void;
  /** It has stopped. Throws what is no error of a trainer. */
  stopped(error: unknown): void;
  end(): void;
}

interface KeptTrainerInit {
  readonly first: Trainer;
  start(signal: AbortSignal): Promise<Trainer>;
  tell(trouble: TrainingTrouble): void;
}

export const aborted = (signal: AbortSignal, until?: AbortSignal): Promise<undefined> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    signal.addEventListener('abort', () => resolve(undefined), {
      once: true,
      ...(until && { signal: until }),
    });
  });

export class KeptTrainer {
  readonly #init: KeptTrainerInit;
  readonly #closing = new AbortController();
  /** The present life, or the next one; nothing once it is closed. */
  #life: Promise<Trainer | undefined>;
  #lastTurn: Promise<void> = Promise.resolve();
  #running = new AbortController();
  #interruption = new AbortController();
  #stops = 0;
  #stopsInRow = 0;

  constructor(init: KeptTrainerInit) {
    this.#init = init;
    this.#life = Promise.resolve(init.first);
  }

  /** A turn that does not wait for a restart. With `interrupts`, training orders before it end after their present step. */
  async turnIfRunning(interrupts: boolean): Promise<Turn | undefined> {
    if (interrupts) {
      this.#interruption.abort();
      this.#interruption = new AbortController();
    }
    return this.turn(this.#running.signal);
  }

  /** After all who have asked before; nothing where the signal comes first. Never rejects. */
  async turn(signal: AbortSignal): Promise<Turn | undefined> {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const interrupted = this.#interruption.signal;
    const before = this.#lastTurn;
    this.#lastTurn = before.then(() => ended);
    const waited = new AbortController();
    const trainer = await Promise.race([before.then(() => this.#life), aborted(signal, waited.signal)]);
    waited.abort();
    if (!trainer || signal.aborted) {
      end();
      return undefined;
    }
    return {
      trainer,
      interrupted,
      end,
      worked: () => {
        this.#stopsInRow = 0;
      },
      stopped: (error) => {
        if (!(error instanceof TrainerError)) throw error;
        this.#running.abort();
        this.#life = this.#nextLife(error, trainer);
      },
    };
  }

  /** Tells why the last life is over, and waits before the next one. */
  async #nextLife(error: TrainerError, last?: Trainer): Promise<Trainer | undefined> {
    const { signal } = this.#closing;
    if (signal.aborted) return last;
    const secondsToStart = Math.min(restartSecondsMax, 2 ** this.#stopsInRow);
    this.#stops++;
    this.#stopsInRow++;
    this.#init.tell({ kind: 'trainer-stopped', count: this.#stops, reason: error.message, secondsToStart });
    await last?.close();
    const due = new AbortController();
    const timer = setTimeout(() => due.abort(), 1_000 * secondsToStart);
    await Promise.race([aborted(due.signal), aborted(signal, due.signal)]);
    clearTimeout(timer);
    if (signal.aborted) return undefined;
    try {
      const next = await this.#init.start(signal);
      this.#init.tell({ kind: 'trainer-restarted', count: this.#stops });
      this.#running = new AbortController();
      return next;
    } catch (reason) {
      if (reason instanceof TrainerError) return this.#nextLife(reason);
      throw reason;
    }
  }

  /** Has a program that can do so save its state, after the present step. */
  async save(): Promise<void> {
    if (!this.#init.first.save) return;
    const turn = await this.turnIfRunning(true);
    turn?.trainer.save?.();
    turn?.end();
  }

  /** Lets the program keep what it needs, and ends it. */
  async close(onSaving?: (bytes: number) => void): Promise<void> {
    this.#closing.abort();
    await (await this.#life)?.close(onSaving);
  }
}
