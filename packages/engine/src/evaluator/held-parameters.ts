/** Parameters that keep their values for the length of an evaluation. `values` is read anew in each slice. */
export interface HeldParameters {
  readonly values: Float32Array;
}

/** Lets evaluations read θ in place. They get a copy only if θ changes under them. */
export class CopyOnWrite {
  readonly #readers = new Set<{ values: Float32Array }>();

  async hold<Result>(values: Float32Array, use: (held: HeldParameters) => Promise<Result>): Promise<Result> {
    const held = { values };
    this.#readers.add(held);
    try {
      return await use(held);
    } finally {
      this.#readers.delete(held);
    }
  }

  /** Called between slices, before θ changes. */
  beforeWrite(): void {
    let copy: Float32Array | undefined;
    for (const reader of this.#readers) {
      copy ??= reader.values.slice();
      reader.values = copy;
    }
    this.#readers.clear();
  }
}
