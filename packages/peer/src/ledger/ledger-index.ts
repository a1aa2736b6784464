/**
 * What makes a long ledger usable without its old entries: the end of every epoch, and marks. A mark is a block whose
 * ledger state is kept, so that reading can begin there. `LedgerIndexer` writes both behind the round loop, and
 * `skipAhead` takes them from another peer. They lie among the settings, which earlier releases leave alone.
 */
import type { Cid } from '@murmuration/base';
import type { Settings } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';

export interface Mark {
  readonly height: number;
  /** How many steps lead from genesis to the block's epoch; null where the ledger begins at a trusted block. */
  readonly steps: number | null;
  /** Of the entries up to here, counted from an arbitrary one. */
  readonly bytes: number;
}

interface Contents {
  /** Which of two series of steps counts. A download fills the other. */
  readonly series: number;
  /** The oldest first. */
  readonly marks: readonly Mark[];
}

export class LedgerIndex {
  readonly #store: Settings;
  readonly #prefix: string;

  constructor(store: Settings, runId: Cid) {
    this.#store = store;
    this.#prefix = `ledger-index/${runId}`;
  }

  read(): Contents {
    return getJson<Contents>(this.#store, this.#prefix) ?? { series: 0, marks: [] };
  }

  /** Call it in a transaction. `state` is that of the last mark, if it is new. */
  write(contents: Contents, state?: Uint8Array): void {
    const before = this.read();
    const kept = new Set(contents.marks.map(({ height }) => height));
    for (const { height } of before.marks)
      if (!kept.has(height)) this.#store.removeSettings(`${this.#prefix}/state/${height}`);
    if (before.series !== contents.series) this.removeSteps(before.series);
    if (state) this.#store.putSetting(`${this.#prefix}/state/${contents.marks.at(-1)?.height}`, state);
    putJson(this.#store, this.#prefix, contents);
  }

  state(height: number): Uint8Array | undefined {
    return this.#store.getSetting(`${this.#prefix}/state/${height}`);
  }

  putStep(series: number, place: number, step: Uint8Array): void {
    this.#store.putSetting(`${this.#prefix}/steps/${series}/${place}`, step);
  }

  removeSteps(series: number): void {
    this.#store.removeSettings(`${this.#prefix}/steps/${series}/*`);
  }

  *stepsTo({ steps }: Mark, from = 0): Generator<Uint8Array> {
    const { series } = this.read();
    for (let place = from; place < (steps ?? 0); place++) {
      const step = this.#store.getSetting(`${this.#prefix}/steps/${series}/${place}`);
      if (!step) return;
      yield step;
    }
  }

  /** For a newcomer: the newest mark, and the steps to it from a place on. */
  offer(from: number): { readonly height: number; readonly steps: Iterable<Uint8Array> } | undefined {
    const mark = this.read().marks.at(-1);
    return mark && mark.steps !== null ? { height: mark.height, steps: this.stepsTo(mark, from) } : undefined;
  }
}
