/** Virtual time: events in the order of their times, and then of their creation. */

const { setImmediate: realTurn } = globalThis;
/** Node drains the microtasks between two immediates, so one turn of its loop can serve many events. */
const eventsPerTurn = 64;

export class Timeline {
  nowMs = 0;
  /** The next one is last. */
  readonly #events: { readonly atMs: number; run(): void }[] = [];
  readonly #held: Promise<unknown>[] = [];

  after(delayMs: number, run: () => void): void {
    const atMs = this.nowMs + delayMs;
    this.#events.splice(this.#events.findLastIndex((event) => event.atMs > atMs) + 1, 0, { atMs, run });
  }

  /** No event begins until this real work has settled. */
  holdFor(work: Promise<unknown>): void {
    this.#held.push(work.catch(() => undefined));
  }

  /** Libraries keep references to ended worlds, and events refer to whole peers. */
  clear(): void {
    this.#events.length = 0;
  }

  /** An event begins when all promises of the one before have settled. */
  async runUntil(isDone: () => boolean): Promise<void> {
    do {
      await Promise.all(this.#held.splice(0));
      await this.#runUntil(() => isDone() || this.#held.length > 0);
    } while (this.#held.length > 0);
  }

  #runUntil(isDone: () => boolean): Promise<void> {
    let hasStopped = false;
    return new Promise((resolve) => {
      const step = (): void => {
        const event = hasStopped || isDone() ? undefined : this.#events.pop();
        if (!event) {
          hasStopped = true;
          resolve();
          return;
        }
        this.nowMs = event.atMs;
        realTurn(step);
        event.run();
      };
      for (let count = 0; count < eventsPerTurn; count++) realTurn(step);
    });
  }
}
