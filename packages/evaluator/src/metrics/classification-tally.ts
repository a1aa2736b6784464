import { aucScoresMax, confusionClassesMax, topConfusionsMax } from '../defaults.ts';
import { ClassScores } from './class-scores.ts';
import type { Classification } from './metrics.ts';

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const mean = (values: readonly number[]): number => sum(values) / values.length;
const ratio = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);

/** The first of the largest, as NumPy's. */
function argmax(values: Float32Array): number {
  let best = 0;
  for (let index = 1; index < values.length; index++)
    if ((values[index] as number) > (values[best] as number)) best = index;
  return best;
}

/** Collects a classifier's predictions, sample by sample. */
export class ClassificationTally {
  readonly #classes: readonly string[];
  readonly #scoresMax: number;
  /** The cells of the confusion matrix that are not 0, by actual × classes + predicted. */
  readonly #cells = new Map<number, number>();
  #scores: ClassScores | undefined;

  constructor(classes: readonly string[], scoresMax: number = aucScoresMax) {
    this.#classes = classes;
    this.#scoresMax = scoresMax;
    this.#scores = new ClassScores(classes.length);
  }

  /** `logits` has a value for each class. */
  add(logits: Float32Array, target: number): void {
    const cell = target * this.#classes.length + argmax(logits);
    this.#cells.set(cell, (this.#cells.get(cell) ?? 0) + 1);
    this.#scores?.add(logits, target);
    if (this.#scores && this.#scores.size > this.#scoresMax) this.#scores = undefined;
  }

  #auc(present: readonly number[]): Pick<Classification, 'auc' | 'aucOmitted'> {
    if (present.length < 2) return { auc: null, aucOmitted: 'one-class' };
    return this.#scores ? { auc: this.#scores.auc(present) } : { auc: null, aucOmitted: 'too-many-scores' };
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
    const totals = classes.map((_, index) => ({
      index,
      hits: countAt(index, index),
      actual: 0,
      predicted: 0,
    }));
    type Total = (typeof totals)[number];
    for (const { actual, predicted, count } of cells) {
      (totals[actual] as Total).actual += count;
      (totals[predicted] as Total).predicted += count;
    }
    const present = totals.filter(({ actual }) => actual > 0);
    const support = totals.map(({ actual }) => actual);
    const f1s = totals.map(({ hits, actual, predicted }) => ratio(2 * hits, actual + predicted));
    return {
      accuracy: sum(totals.map(({ hits }) => hits)) / sum(support),
      balancedAccuracy: mean(present.map(({ hits, actual }) => hits / actual)),
      f1: size === 2 ? (f1s[1] ?? 0) : mean(f1s.filter((f1) => f1 !== null)),
      ...this.#auc(present.map(({ index }) => index)),
      classes,
      precision: totals.map(({ hits, predicted }) => ratio(hits, predicted)),
      recall: totals.map(({ hits, actual }) => ratio(hits, actual)),
      support,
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
