import { type Clock, every } from './clock.ts';

/** Owns tasks and resources. Closing it aborts its signal, waits for the tasks, and releases the resources, last first. */
export class Lifetime {
  readonly #abort = new AbortController();
  readonly signal: AbortSignal = this.#abort.signal;
  readonly #onFailure: (error: unknown) => void;
  readonly #tasks: Promise<void>[] = [];
  readonly #releases: (() => unknown)[] = [];
  #closing: Promise<void> | undefined;

  /** The signal also aborts with the parent's. */
  constructor(onFailure: (error: unknown) => void, parent?: AbortSignal) {
    parent?.throwIfAborted();
    parent?.addEventListener('abort', () => this.#abort.abort(), { signal: this.signal });
    this.#onFailure = onFailure;
  }

  /** What the end of the lifetime interrupts is no failure. */
  readonly fail = (error: unknown): void => {
    if (!this.signal.aborted) this.#onFailure(error);
  };

  spawn(task: Promise<void>): void {
    this.#tasks.push(task.catch(this.fail));
  }

  every(clock: Clock, intervalMs: number, work: () => Promise<void>): void {
    const clear = every(clock, intervalMs, () => void work().catch(this.fail));
    this.signal.addEventListener('abort', clear);
  }

  defer(release: () => unknown): void {
    this.#releases.push(release);
  }

  /** A release that fails, as on a full disk, does not prevent the others. Rejects with the first such error. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#abort.abort();
    await Promise.all(this.#tasks);
    const errors: unknown[] = [];
    for (const release of this.#releases.toReversed())
      try {
        await release();
      } catch (error) {
        errors.push(error);
      }
    if (errors.length > 0) throw errors[0];
  }
}
