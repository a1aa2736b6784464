import { argmax } from '../answers.ts';
import { aucScoresMax, confusionClassesMax, topConfusionsMax } from '../defaults.ts';
import { ClassScores } from './class-scores.ts';
import { type Estimate, Sample } from './estimates.ts';
import type { Classification } from './metrics.ts';

const mean = (values: readonly number[]): number =>
  values.reduce((total, value) => total + value, 0) / values.length;
const ratio = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);

/** The samples of a class. */
export interface Total {
  hits: number;
  actual: number;
  predicted: number;
}

export const f1Of = ({ hits, actual, predicted }: Total): number => ratio(2 * hits, actual + predicted) ?? 0;

export const perClass = (
  totals: readonly Total[],
): Pick<Classification, 'precision' | 'recall' | 'support'> => ({
  precision: totals.map(({ hits, predicted }) => ratio(hits, predicted)),
  recall: totals.map(({ hits, actual }) => ratio(hits, actual)),
  support: totals.map(({ actual }) => actual),
});

/** Collects a classifier's predictions, sample by sample. */
export class ClassificationTally {
  readonly #classes: readonly string[];
  readonly #scoresMax: number;
  /** The cells of the confusion matrix that are not 0, by actual × classes + predicted. */
  readonly #cells = new Map<number, number>();
  readonly #sample = new Sample();
  readonly #targets: number[] = [];
  readonly #predictions: number[] = [];
  #scores: ClassScores | undefined;

  constructor(classes: readonly string[], scoresMax: number = aucScoresMax) {
    this.#classes = classes;
    this.#scoresMax = scoresMax;
    this.#scores = new ClassScores(classes.length);
  }

  /** `logits` has a value for each class. */
  add(logits: Float32Array, target: number, group?: unknown): void {
    const predicted = argmax(logits);
    this.#sample.add(group);
    this.#targets.push(target);
    this.#predictions.push(predicted);
    const cell = target * this.#classes.length + predicted;
    this.#cells.set(cell, (this.#cells.get(cell) ?? 0) + 1);
    this.#scores?.add(logits);
    if (this.#scores && this.#scores.size > this.#scoresMax) this.#scores = undefined;
  }

  #hit(row: number): number {
    return Number(this.#targets[row] === this.#predictions[row]);
  }

  #balancedAccuracy(totals: readonly Total[]): Estimate {
    const present = totals.filter(({ actual }) => actual > 0);
    // With a hit and a miss more (Agresti & Caffo 2000), or a rare class that is never found would add no variance.
    const variances = present.map(
      ({ hits, actual }) => ((hits + 1) * (actual - hits + 1)) / (actual + 2) ** 3,
    );
    const value = mean(present.map(({ hits, actual }) => hits / actual));
    // That variance does not vanish near 0 and 1, where a logit interval would then span nearly everything.
    const isWilson = this.#sample.units === this.#sample.rows && value > 0 && value < 1;
    return {
      value,
      variance: mean(variances) / present.length,
      scale: isWilson ? 'proportion' : 'logit',
      influence: (row) => {
        const { hits, actual } = totals[this.#targets[row] as number] as Total;
        return (this.#hit(row) - hits / actual) / actual / present.length;
      },
    };
  }

  #f1(totals: readonly Total[]): Estimate {
    const isAveraged = (total: Total): boolean =>
      totals.length === 2 ? total === totals[1] : total.actual + total.predicted > 0;
    const scores = totals.filter(isAveraged).map(f1Of);
    const influenceBy = (classes: readonly number[], row: number): number => {
      const total = totals[classes[row] as number] as Total;
      return isAveraged(total) ? (this.#hit(row) - f1Of(total)) / (total.actual + total.predicted) : 0;
    };
    return {
      value: mean(scores),
      scale: 'logit',
      influence: (row) =>
        (influenceBy(this.#targets, row) + influenceBy(this.#predictions, row)) / scores.length,
    };
  }

  /** `undefined` without samples. */
  result(): Classification | undefined {
    if (this.#cells.size === 0) return undefined;
    const classes = this.#classes;
    const size = classes.length;
    const countAt = (actual: number, predicted: number): number =>
      this.#cells.get(actual * size + predicted) ?? 0;
    const cells = [...this.#cells].map(([cell, count]) => ({
      actual: Math.floor(cell / size),
      predicted: cell % size,
      count,
    }));
    const totals = classes.map((_, index) => ({ hits: countAt(index, index), actual: 0, predicted: 0 }));
    for (const { actual, predicted, count } of cells) {
      (totals[actual] as Total).actual += count;
      (totals[predicted] as Total).predicted += count;
    }
    const present = totals.flatMap(({ actual }, index) => (actual > 0 ? [index] : []));
    const sample = this.#sample;
    const scored = this.#scores?.metrics({
      sample,
      targets: this.#targets,
      predictions: this.#predictions,
      present,
    });
    const metrics = sample.summarize({
      accuracy: sample.mean((row) => this.#hit(row), 'proportion'),
      balancedAccuracy: this.#balancedAccuracy(totals),
      f1: this.#f1(totals),
      auc: undefined,
      ...scored?.estimates,
    });
    return {
      ...metrics,
      ...(metrics.auc === null && { aucOmitted: present.length < 2 ? 'one-class' : 'too-many-scores' }),
      curves: scored?.curves ?? [],
      classes,
      ...perClass(totals),
      confusion:
        size > confusionClassesMax
          ? null
          : classes.map((_, actual) => classes.map((__, predicted) => countAt(actual, predicted))),
      topConfusions: cells
        .filter(({ actual, predicted }) => actual !== predicted)
        .sort((a, b) => b.count - a.count || a.actual - b.actual || a.predicted - b.predicted)
        .slice(0, topConfusionsMax)
        .map(({ actual, predicted, count }) => ({
          actual: classes[actual] as string,
          predicted: classes[predicted] as string,
          count,
        })),
    };
  }
}
