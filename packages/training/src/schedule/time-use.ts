import type { TimeUse } from '../local-trainer.ts';

/** What an engine's time goes into; what is left of it, it waits. */
export type Activity = 'training' | 'evaluation' | 'calls';

/**
 * Counts what the time since the first piece of training went into. While another process works for this one, all time
 * is that work's: what happens here meanwhile takes nothing from it.
 */
export class TimeCount {
  readonly #now: () => number;
  readonly #spentMs: Record<Activity, number> = { training: 0, evaluation: 0, calls: 0 };
  #firstMs: number | undefined;
  #here: Activity | undefined;
  #elsewhere: Activity | undefined;
  #countedMs = 0;

  /** `now`: milliseconds that never go back. */
  constructor(now: () => number) {
    this.#now = now;
  }

  #count(): number {
    const nowMs = this.#now();
    const activity = this.#elsewhere ?? this.#here;
    if (activity && this.#firstMs !== undefined) this.#spentMs[activity] += nowMs - this.#countedMs;
    this.#countedMs = nowMs;
    return nowMs;
  }

  /** From here on this activity has the time, until `end` or another one begins. */
  begin(activity: Activity): void {
    const nowMs = this.#count();
    if (activity === 'training') this.#firstMs ??= nowMs;
    this.#here = activity;
  }

  end(): void {
    this.#count();
    this.#here = undefined;
  }

  beginElsewhere(activity: Activity): void {
    this.#count();
    this.#elsewhere = activity;
  }

  endElsewhere(): void {
    this.#count();
    this.#elsewhere = undefined;
  }

  /** Up to now, what is under way included. */
  read(): TimeUse {
    const nowMs = this.#count();
    const { training, evaluation, calls } = this.#spentMs;
    return {
      wallSeconds: (nowMs - (this.#firstMs ?? nowMs)) / 1_000,
      trainingSeconds: training / 1_000,
      evaluationSeconds: evaluation / 1_000,
      callsSeconds: calls / 1_000,
    };
  }
}
