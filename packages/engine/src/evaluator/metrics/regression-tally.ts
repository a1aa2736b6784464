import { calibrationCurves } from './calibration-curve.ts';
import { type Estimate, type OfRow, Sample } from './estimates.ts';
import type { Regression } from './metrics.ts';

/** Running sums of one output. `variation` is Σ (target − mean)², by Welford's method. */
interface Sums {
  count: number;
  squares: number;
  absolutes: number;
  mean: number;
  variation: number;
}

/** Constant targets get 1 if they are predicted exactly, else 0, as in scikit-learn. */
const r2Of = ({ squares, variation }: Sums): number =>
  variation > 0 ? 1 - squares / variation : Number(squares === 0);

/** By least squares. `undefined` for constant predictions. */
function slopeOf(sample: Sample, predicted: OfRow, observed: OfRow): Estimate | undefined {
  if (sample.sum((row) => Math.abs(predicted(row) - predicted(0))) === 0) return undefined;
  const [meanX, meanY] = [sample.sum(predicted) / sample.rows, sample.sum(observed) / sample.rows];
  const x: OfRow = (row) => predicted(row) - meanX;
  const y: OfRow = (row) => observed(row) - meanY;
  const squares = sample.sum((row) => x(row) ** 2);
  const value = sample.sum((row) => x(row) * y(row)) / squares;
  return {
    value,
    influence: (row) => (x(row) * (y(row) - value * x(row))) / squares,
    coefficients: 2,
    scale: 'linear',
  };
}

/** Collects a regression's predictions, in the label's unit. Only a single output gets intervals and calibration. */
export class RegressionTally {
  readonly #outputs = new Map<number, Sums>();
  readonly #sample = new Sample();
  readonly #predictions: number[] = [];
  readonly #targets: number[] = [];

  add(output: number, prediction: number, target: number, group?: unknown): void {
    const sums = this.#outputs.getOrInsert(output, {
      count: 0,
      squares: 0,
      absolutes: 0,
      mean: 0,
      variation: 0,
    });
    const step = target - sums.mean;
    sums.count++;
    sums.squares += (prediction - target) ** 2;
    sums.absolutes += Math.abs(prediction - target);
    sums.mean += step / sums.count;
    sums.variation += step * (target - sums.mean);
    if (this.#outputs.size > 1) return;
    this.#sample.add(group);
    this.#predictions.push(prediction);
    this.#targets.push(target);
  }

  #ofSingleOutput(sums: Sums): Regression {
    const sample = this.#sample;
    const predicted: OfRow = (row) => this.#predictions[row] as number;
    const observed: OfRow = (row) => this.#targets[row] as number;
    const error: OfRow = (row) => observed(row) - predicted(row);
    const mse = sample.mean((row) => error(row) ** 2, 'log');
    const rmse = Math.sqrt(mse.value);
    const r2: Estimate = {
      value: r2Of(sums),
      influence: (row) =>
        ((1 - r2.value) * (observed(row) - sums.mean) ** 2 - error(row) ** 2) / sums.variation,
      scale: 'log-complement',
    };
    return {
      ...sample.summarize({
        rmse: { ...mse, value: rmse, influence: (row: number) => mse.influence(row) / (2 * rmse) },
        mae: sample.mean((row) => Math.abs(error(row)), 'log'),
        r2: sums.count < 2 ? undefined : r2,
        calibrationSlope: slopeOf(sample, predicted, observed),
        calibrationIntercept: sample.mean(error, 'linear'),
        meanPredicted: sample.mean(predicted, 'linear'),
        meanObserved: sample.mean(observed, 'linear'),
      }),
      curves: calibrationCurves('value', sample, predicted, (group, rowOf) =>
        group.mean((index) => observed(rowOf(index)), 'linear'),
      ),
    };
  }

  /** `undefined` without samples. */
  result(): Regression | undefined {
    const outputs = [...this.#outputs.values()];
    if (outputs.length <= 1) return outputs[0] && this.#ofSingleOutput(outputs[0]);
    const average = (of: (sums: Sums) => number): number =>
      outputs.reduce((total, sums) => total + of(sums), 0) / outputs.length;
    return {
      rmse: average(({ squares, count }) => Math.sqrt(squares / count)),
      mae: average(({ absolutes, count }) => absolutes / count),
      r2: outputs.some(({ count }) => count < 2) ? null : average(r2Of),
    };
  }
}
