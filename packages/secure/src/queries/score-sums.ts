/** The last sum: what the final model predicts for the validation rows. Of a survival model it has only the loss. */

import { logitMax, scoreBinsMax, scoreCellsMax, sumClip } from './defaults.ts';
import { addAt, fromFixedPoint, toFixedPoint, within } from './fixed-point.ts';
import { type SummedSettings, scoredClassesOf } from './summed-settings.ts';

export class ScoreSums {
  readonly #vector: Float64Array;
  readonly #classes: number;
  readonly #bins: number;
  /** Rows, their loss, and the rows of batches with a value that is not finite. */
  readonly totals: Float64Array;
  /** Of a classifier, the Brier score. Of a regression with scaled predictions p and labels y: (y − p)², |y − p|, p, y, p², y². */
  readonly moments: Float64Array;
  /** By actual × classes + predicted. */
  readonly confusion: Float64Array;
  /** Of each class, or of the second of two: histograms of its log-odds in the other rows, and in its own. */
  readonly histograms: readonly (readonly [others: Float64Array, own: Float64Array])[];

  constructor(data: SummedSettings, sum?: BigInt64Array) {
    const classes = scoredClassesOf(data).length;
    const scored = classes === 2 ? 1 : classes;
    const bins = Math.min(scoreBinsMax, Math.floor(scoreCellsMax / (2 * scored)));
    this.#classes = classes;
    this.#bins = bins;
    this.#vector = sum ? fromFixedPoint(sum) : new Float64Array(9 + classes * classes + 2 * scored * bins);
    let end = 0;
    const take = (length: number): Float64Array => {
      end += length;
      return this.#vector.subarray(end - length, end);
    };
    this.totals = take(3);
    this.moments = take(6);
    this.confusion = take(classes * classes);
    this.histograms = Array.from({ length: scored }, () => [take(bins), take(bins)]);
  }

  /** The center of a bin. */
  logitAt(bin: number): number {
    return logitMax * ((2 * bin + 1) / this.#bins - 1);
  }

  #addClass(logits: readonly number[], target: number): void {
    const max = Math.max(...logits);
    const odds = logits.map((logit) => Math.exp(logit - max));
    const total = odds.reduce((sum, each) => sum + each);
    addAt(this.confusion, target * this.#classes + logits.indexOf(max), 1);
    for (const [at, [others, own]] of this.histograms.entries()) {
      const index = this.#classes === 2 ? 1 : at;
      const risk = (odds[index] as number) / total;
      const logit = within(logitMax, Math.log(risk / (1 - risk)));
      addAt(
        index === target ? own : others,
        Math.max(0, Math.ceil(((logit / logitMax + 1) * this.#bins) / 2) - 1),
        1,
      );
      addAt(this.moments, 0, (risk - Number(index === target)) ** 2);
    }
  }

  #addNumber(prediction: number, target: number): void {
    const [p, y] = [within(sumClip, prediction), within(sumClip, target)];
    addAt(this.moments, 0, (y - p) ** 2, Math.abs(y - p), p, y, p * p, y * y);
  }

  /** Adds a batch, with its mean loss. */
  add(targets: readonly number[], loss: number, predictions?: Float32Array): void {
    const [rows, classes] = [targets.length, this.#classes];
    const isValid = Number.isFinite(loss) && (predictions?.every(Number.isFinite) ?? true);
    addAt(this.totals, 0, rows, isValid && rows * within(sumClip * sumClip, loss), !isValid && rows);
    if (!isValid || predictions?.length !== rows * (classes || 1)) return;
    for (const [row, target] of targets.entries())
      if (classes === 0) this.#addNumber(predictions[row] as number, target);
      else if (target >= 0 && target < classes)
        this.#addClass([...predictions.subarray(row * classes, (row + 1) * classes)], target);
  }

  answer(): BigInt64Array {
    return toFixedPoint(this.#vector);
  }
}
