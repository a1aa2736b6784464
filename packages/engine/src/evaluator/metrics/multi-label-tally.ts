import { f1Of, perClass, type Total } from './classification-tally.ts';
import { type Estimate, Sample } from './estimates.ts';
import type { MultiLabel } from './metrics.ts';

const noTotal = (): Total => ({ hits: 0, actual: 0, predicted: 0 });

/** Collects the predictions of a multi-label classifier, sample by sample. */
export class MultiLabelTally {
  readonly #classes: readonly string[];
  readonly #totals: readonly Total[];
  readonly #all = noTotal();
  readonly #sample = new Sample();
  /** Of each row: the labels that were predicted rightly, and those that were missed or predicted wrongly. */
  readonly #rows: Readonly<Record<'hits' | 'errors', readonly number[]>>[] = [];

  constructor(classes: readonly string[]) {
    this.#classes = classes;
    this.#totals = classes.map(noTotal);
  }

  /** Both have a value for each label. */
  add(logits: Float32Array, targets: Float32Array, group?: unknown): void {
    const row = { hits: [] as number[], errors: [] as number[] };
    for (const [label, logit] of logits.entries()) {
      const [actual, predicted] = [targets[label] as number, Number(logit > 0)];
      if (actual + predicted === 0) continue;
      (actual === predicted ? row.hits : row.errors).push(label);
      for (const total of [this.#totals[label] as Total, this.#all]) {
        total.hits += actual * predicted;
        total.actual += actual;
        total.predicted += predicted;
      }
    }
    this.#sample.add(group);
    this.#rows.push(row);
  }

  /** The mean F1 of `totals`, where a label counts toward `totalOf` it. */
  #f1(totals: readonly Total[], totalOf: (label: number) => Total): Estimate {
    const influenceBy = (labels: readonly number[], hit: 0 | 1): number =>
      labels
        .map(totalOf)
        .reduce(
          (sum, total) => sum + ((1 + hit) * (hit - f1Of(total))) / (total.actual + total.predicted),
          0,
        );
    return {
      value: totals.reduce((sum, total) => sum + f1Of(total), 0) / totals.length,
      scale: 'logit',
      influence: (row) => {
        const { hits = [], errors = [] } = this.#rows[row] ?? {};
        return (influenceBy(hits, 1) + influenceBy(errors, 0)) / totals.length;
      },
    };
  }

  /** `undefined` without samples. */
  result(): MultiLabel | undefined {
    if (this.#rows.length === 0) return undefined;
    const [sample, totals] = [this.#sample, this.#totals];
    return {
      ...sample.summarize({
        accuracy: sample.mean((row) => Number(this.#rows[row]?.errors.length === 0), 'proportion'),
        f1: this.#f1(totals, (label) => totals[label] as Total),
        microF1: this.#f1([this.#all], () => this.#all),
      }),
      classes: this.#classes,
      ...perClass(totals),
    };
  }
}
