import type { Clock } from './clock.ts';

/** The replica's timers, by name. */
export class Timers {
  readonly #clock: Clock;
  /** The function that clears each timer. */
  readonly #timers = new Map<string, () => void>();
  readonly #onDue: (name: string) => void;
  #isStopped = false;

  constructor(clock: Clock, onDue: (name: string) => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  /** Sets, moves or clears the timer of a name. */
  set(name: string, at: number | undefined): void {
    this.#timers.get(name)?.();
    this.#timers.delete(name);
    if (at === undefined || this.#isStopped) return;
    const fire = (): void => {
      this.#timers.delete(name);
      this.#onDue(name);
    };
    this.#timers.set(name, this.#clock.at(at, fire));
  }

  /** Clears all; none can be set any more, so that effects under way do not hold the process. */
  stop(): void {
    this.#isStopped = true;
    for (const clear of this.#timers.values()) clear();
    this.#timers.clear();
  }
}
