/**
 * A cancellation token. `AbortSignal` does not serve: `AbortSignal.any` holds weak references, which are never freed
 * during a synchronous simulation.
 */
export class Cancellation {
  readonly #listeners = new Set<() => void>();
  readonly #leaveParent: (() => void) | undefined;
  #isCancelled = false;

  /** Is canceled with its parent, which holds it until then: cancel it when its operation is over. */
  constructor(parent?: Cancellation) {
    this.#leaveParent = parent?.onCancel(() => this.cancel());
  }

  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  cancel(): void {
    if (this.#isCancelled) return;
    this.#isCancelled = true;
    this.#leaveParent?.();
    for (const listener of this.#listeners) listener();
  }

  /** Calls the listener once, at once if already canceled. Returns a function that removes it. */
  onCancel(listener: () => void): () => void {
    if (this.#isCancelled) listener();
    else this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
