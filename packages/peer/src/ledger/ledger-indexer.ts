/** Reads stored entries from the newest mark on, and extends the `LedgerIndex`. A crash loses the work since that mark. */
import { EpochSteps, encodeState, renewalRecordsOf } from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import { markSpacing } from '../defaults.ts';
import { firstStart, startAt, trusting } from './ledger-base.ts';
import { LedgerIndex } from './ledger-index.ts';

export class LedgerIndexer {
  readonly #store: Store;
  readonly #named: NamedRun;
  readonly #spacing: typeof markSpacing;
  readonly #index: LedgerIndex;
  readonly #series: number;
  /** Absent if the ledger is damaged. Nothing more is pruned then, and `murmur verify` reports the block. */
  #walk: EpochSteps | undefined;
  #height: number;
  #steps: number | null;
  #bytes: number;
  /** The lowest height of the next mark. */
  #due: number;

  constructor(store: Store, named: NamedRun, spacing: typeof markSpacing = markSpacing) {
    this.#store = store;
    this.#named = named;
    this.#spacing = spacing;
    this.#index = new LedgerIndex(store, named.runId);
    const { series, marks } = this.#index.read();
    const mark = marks.at(-1);
    const start = mark ? startAt(store, named, mark.height) : firstStart(store, named);
    this.#series = series;
    this.#height = start?.height ?? 0;
    this.#steps = start?.base ? (mark?.steps ?? null) : 0;
    this.#bytes = mark?.bytes ?? 0;
    this.#due = this.#height + (mark ? spacing.newest : spacing.kept);
    this.#walk =
      start && new EpochSteps({ ...named, base: start.base }, trusting, (step) => this.#keep(step));
  }

  /** Reads one entry, once a mark is due. Returns whether it did. */
  advance(): boolean {
    if (!this.#walk || (this.#store.lastHeight() ?? 0) < this.#due) return false;
    const [entry] = this.#store.entries(this.#height + 1, 1);
    if (!entry) return false;
    if (this.#walk.take(entry.bytes)) this.#walk = undefined;
    const { height } = entry;
    this.#height = height;
    this.#bytes += entry.bytes.length;
    const final = this.#walk?.newest?.record;
    if (final?.block.height === height && height >= this.#due && height % this.#named.run.snapshotEvery === 0)
      this.#mark(encodeState(final.state));
    return true;
  }

  #keep(step: Uint8Array): void {
    this.#store.atomically(() => {
      for (const record of renewalRecordsOf(step)) this.#store.putRecord(record);
      if (this.#steps !== null) this.#index.putStep(this.#series, this.#steps++, step);
    });
  }

  #mark(state: Uint8Array): void {
    const marks = [...this.#index.read().marks];
    const [before, last] = [marks.at(-2), marks.at(-1)];
    if (before && last && last.height - before.height < this.#spacing.kept) marks.pop();
    marks.push({ height: this.#height, steps: this.#steps, bytes: this.#bytes });
    this.#store.atomically(() => this.#index.write({ series: this.#series, marks }, state));
    this.#due = this.#height + this.#spacing.newest;
  }
}
