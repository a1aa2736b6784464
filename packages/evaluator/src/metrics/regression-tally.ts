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

/** Collects a regression's predictions, value by value, in constant memory. */
export class RegressionTally {
  readonly #outputs = new Map<number, Sums>();
  readonly #scale: number;

  /** A difference of 1 between prediction and target is `scale` in the label's unit. */
  constructor(scale: number) {
    this.#scale = scale;
  }

  add(output: number, prediction: number, target: number): void {
    const sums = this.#outputs.get(output) ?? { count: 0, squares: 0, absolutes: 0, mean: 0, variation: 0 };
    this.#outputs.set(output, sums);
    const step = target - sums.mean;
    sums.count++;
    sums.squares += (prediction - target) ** 2;
    sums.absolutes += Math.abs(prediction - target);
    sums.mean += step / sums.count;
    sums.variation += step * (target - sums.mean);
  }

  /** `undefined` without samples. */
  result(): Regression | undefined {
    const outputs = [...this.#outputs.values()];
    if (outputs.length === 0) return undefined;
    const average = (of: (sums: Sums) => number): number =>
      outputs.reduce((total, sums) => total + of(sums), 0) / outputs.length;
    return {
      rmse: this.#scale * average(({ squares, count }) => Math.sqrt(squares / count)),
      mae: this.#scale * average(({ absolutes, count }) => absolutes / count),
      r2: outputs.some(({ count }) => count < 2) ? null : average(r2Of),
    };
  }
}
