import type { Curve } from '@murmuration/base/metrics';
import { calibrationCurves } from './calibration-curve.ts';
import { type Estimate, type OfRow, type Sample, sigmoid } from './estimates.ts';
import { calibrationIntercept, calibrationSlope } from './logistic-calibration.ts';
import { rocAuc, rocCurve } from './roc-auc.ts';

/** The rows that the scores are of: their actual and predicted classes, and the classes that occur. */
interface Outcomes {
  readonly sample: Sample;
  readonly targets: readonly number[];
  readonly predictions: readonly number[];
  readonly present: readonly number[];
}

interface ScoreMetrics {
  readonly estimates: Readonly<Record<string, Estimate | undefined>>;
  readonly curves: readonly Curve[];
}

function meanAuc(
  { targets, present }: Outcomes,
  probability: (row: number, column: number) => number,
): Estimate {
  const influences = new Float64Array(targets.length);
  let sum = 0;
  for (const column of present) {
    const { value, influence } = rocAuc(targets, column, (row) => probability(row, column));
    sum += value;
    for (let row = 0; row < targets.length; row++) (influences[row] as number) += influence(row);
  }
  return {
    value: sum / present.length,
    influence: (row) => (influences[row] as number) / present.length,
    scale: 'logit',
  };
}

/** Rows are stored in blocks of about so many scores, so that growing copies nothing. */
const blockScores = 2 ** 16;

/** The scores of all samples, for the AUC and calibration. A binary classifier has one per sample: the margin. */
export class ClassScores {
  readonly #width: number;
  readonly #blockRows: number;
  readonly #blocks: (Float32Array | Float64Array)[] = [];
  #rows = 0;

  constructor(classes: number) {
    this.#width = classes === 2 ? 1 : classes;
    this.#blockRows = Math.ceil(blockScores / this.#width);
  }

  get size(): number {
    return this.#rows * this.#width;
  }

  add(logits: Float32Array): void {
    const place = this.#rows++ % this.#blockRows;
    // The difference of two float32 values is exact in float64.
    if (place === 0)
      this.#blocks.push(new (this.#width === 1 ? Float64Array : Float32Array)(this.#blockRows * this.#width));
    const block = this.#blocks.at(-1) as Float32Array | Float64Array;
    if (this.#width === 1) block[place] = (logits[1] as number) - (logits[0] as number);
    else block.set(logits, place * this.#width);
  }

  #at(row: number, column: number): number {
    const block = this.#blocks[Math.floor(row / this.#blockRows)] as Float32Array | Float64Array;
    return block[(row % this.#blockRows) * this.#width + column] as number;
  }

  metrics(outcomes: Outcomes): ScoreMetrics {
    return this.#width === 1 ? this.#ofTwoClasses(outcomes) : this.#ofManyClasses(outcomes);
  }

  #ofTwoClasses({ sample, targets, present }: Outcomes): ScoreMetrics {
    const logit: OfRow = (row) => this.#at(row, 0);
    const risk: OfRow = (row) => sigmoid(logit(row));
    const outcome: OfRow = (row) => targets[row] as number;
    return {
      estimates: {
        auc: present.length > 1 ? rocAuc(targets, 1, logit) : undefined,
        brier: sample.mean((row) => (risk(row) - outcome(row)) ** 2, 'logit'),
        calibrationSlope: calibrationSlope(sample, logit, outcome),
        calibrationIntercept: calibrationIntercept(sample, logit, outcome),
        meanPredicted: sample.mean(risk, 'logit'),
        meanObserved: sample.mean(outcome, 'proportion'),
      },
      curves: [
        ...(present.length > 1 ? [rocCurve(targets, logit)] : []),
        ...calibrationCurves('risk', sample, risk, (group, rowOf) =>
          group.mean((index) => outcome(rowOf(index)), 'proportion'),
        ),
      ],
    };
  }

  /** By softmax probabilities. */
  #ofManyClasses(outcomes: Outcomes): ScoreMetrics {
    const { sample, targets, predictions, present } = outcomes;
    const maxima = new Float64Array(targets.length);
    const sums = new Float64Array(targets.length);
    for (let row = 0; row < targets.length; row++) {
      let [max, sum] = [Number.NEGATIVE_INFINITY, 0];
      for (let column = 0; column < this.#width; column++) max = Math.max(max, this.#at(row, column));
      for (let column = 0; column < this.#width; column++) sum += Math.exp(this.#at(row, column) - max);
      maxima[row] = max;
      sums[row] = sum;
    }
    const probability = (row: number, column: number): number =>
      Math.exp(this.#at(row, column) - (maxima[row] as number)) / (sums[row] as number);
    const errors = sums.map((_, row) => {
      let sum = 0;
      for (let column = 0; column < this.#width; column++)
        sum += (probability(row, column) - Number(column === targets[row])) ** 2;
      return sum;
    });
    const confidence: OfRow = (row) => 1 / (sums[row] as number);
    const hit: OfRow = (row) => Number(predictions[row] === targets[row]);
    return {
      estimates: {
        auc: present.length > 1 ? meanAuc(outcomes, probability) : undefined,
        brier: sample.mean((row) => errors[row] as number, 'log'),
      },
      curves: calibrationCurves('confidence', sample, confidence, (group, rowOf) =>
        group.mean((index) => hit(rowOf(index)), 'proportion'),
      ),
    };
  }
}
