/** How much the loss rises when a column is shuffled (Breiman 2001). It needs only the loss, so it fits any label. */
import { createRandom, type Random, type SampleSettings } from '@murmuration/base';
import {
  type ColumnSpans,
  columnSpansOf,
  createInput,
  type Inputs,
  type InputValues,
} from '@murmuration/datasets';
import {
  importanceBatch,
  importanceCellsMax,
  importanceColumnsMax,
  importanceRepeats,
  importanceRowsMax,
  importanceValuesMax,
} from '../defaults.ts';
import type { Importance } from './metrics.ts';

const widthOf = ({ shape, data }: InputValues): number => data.length / (shape[0] as number);

const mapInputs = (inputs: Inputs, map: (values: InputValues) => InputValues): Inputs =>
  Object.fromEntries(Object.entries(inputs).map(([name, values]) => [name, map(values)]));

function copyRow(
  from: InputValues,
  row: number,
  to: InputValues,
  place: number,
  start = 0,
  end = widthOf(from),
): void {
  const width = widthOf(from);
  for (let at = start; at < end; at++) to.data[place * width + at] = from.data[row * width + at] as never;
}

function shuffled(length: number, random: Random): Uint32Array {
  const order = new Uint32Array(length);
  for (let index = 0; index < length; index++) {
    const other = random.below(index + 1);
    order[index] = order[other] as number;
    order[other] = index;
  }
  return order;
}

type LossOf = (inputs: Inputs) => Promise<number>;

/** Keeps a seeded reservoir sample of the evaluated rows, and then shuffles its columns. */
export class PermutationImportance {
  readonly #columns: readonly ColumnSpans[];
  readonly #random = createRandom('importance');
  readonly #capacity: number;
  #kept: Inputs | undefined;
  #seen = 0;

  constructor(columns: readonly ColumnSpans[]) {
    this.#columns = columns;
    const values = columns
      .flatMap(({ spans }) => spans)
      .reduce((sum, { start, end }) => sum + end - start, 0);
    this.#capacity = Math.ceil(
      Math.min(importanceRowsMax, importanceCellsMax / columns.length, importanceValuesMax / values),
    );
  }

  get #rows(): number {
    return Math.min(this.#seen, this.#capacity);
  }

  add(inputs: Inputs, rows: number): void {
    this.#kept ??= mapInputs(inputs, ({ type, shape }) => createInput(type, shape.with(0, this.#capacity)));
    for (let row = 0; row < rows; row++, this.#seen++) {
      const place = this.#seen < this.#capacity ? this.#seen : this.#random.below(this.#seen + 1);
      if (place >= this.#capacity) continue;
      for (const [name, kept] of Object.entries(this.#kept))
        copyRow(inputs[name] as InputValues, row, kept, place);
    }
  }

  /** The mean loss when each row has the values of row `order[row]` in these spans. */
  async #loss(lossOf: LossOf, spans: ColumnSpans['spans'], order: ArrayLike<number>): Promise<number> {
    const kept = this.#kept as Inputs;
    let sum = 0;
    for (let first = 0; first < this.#rows; first += importanceBatch) {
      const rows = Math.min(importanceBatch, this.#rows - first);
      const batch = mapInputs(kept, (values) => ({
        ...values,
        shape: values.shape.with(0, rows),
        data: values.data.slice(first * widthOf(values), (first + rows) * widthOf(values)),
      }));
      for (const { input, start, end } of spans)
        for (let row = 0; row < rows; row++)
          copyRow(
            kept[input] as InputValues,
            order[first + row] as number,
            batch[input] as InputValues,
            row,
            start,
            end,
          );
      sum += rows * (await lossOf(batch));
    }
    return sum / this.#rows;
  }

  /** All columns get the same permutations, as in scikit-learn. `undefined` if the model has diverged. */
  async measure(
    lossOf: LossOf,
    orders: readonly ArrayLike<number>[] = Array.from({ length: importanceRepeats }, () =>
      shuffled(this.#rows, this.#random),
    ),
  ): Promise<Importance | undefined> {
    const baseline = await this.#loss(lossOf, [], []);
    if (!Number.isFinite(baseline)) return undefined;
    const columns = [];
    for (const { name, spans } of this.#columns) {
      const rises: number[] = [];
      for (const order of orders) rises.push((await this.#loss(lossOf, spans, order)) - baseline);
      const mean = rises.reduce((sum, rise) => sum + rise, 0) / rises.length;
      const std = Math.hypot(...rises.map((rise) => rise - mean)) / Math.sqrt(rises.length);
      columns.push({ name, mean, std });
    }
    return { samples: this.#rows, repeats: orders.length, columns: columns.sort((a, b) => b.mean - a.mean) };
  }
}

/** `undefined` unless the data are a table with several columns, and not too many. */
export const importanceFor = (data: SampleSettings): PermutationImportance | undefined =>
  data.kind === 'table' && data.columns.length > 1 && data.columns.length <= importanceColumnsMax
    ? new PermutationImportance(columnSpansOf(data.columns))
    : undefined;
