import { rocAuc } from './roc-auc.ts';

/** Rows are stored in blocks of about so many scores, so that growing copies nothing. */
const blockScores = 2 ** 16;

/** The scores of all samples, from which the AUC is computed. A binary classifier has one per sample: the margin. */
export class ClassScores {
  readonly #width: number;
  readonly #blockRows: number;
  readonly #blocks: (Float32Array | Float64Array)[] = [];
  readonly #targets: number[] = [];

  constructor(classes: number) {
    this.#width = classes === 2 ? 1 : classes;
    this.#blockRows = Math.ceil(blockScores / this.#width);
  }

  get size(): number {
    return this.#targets.length * this.#width;
  }

  add(logits: Float32Array, target: number): void {
    const place = this.#targets.length % this.#blockRows;
    // The difference of two float32 values is exact in float64.
    if (place === 0)
      this.#blocks.push(new (this.#width === 1 ? Float64Array : Float32Array)(this.#blockRows * this.#width));
    const block = this.#blocks.at(-1) as Float32Array | Float64Array;
    if (this.#width === 1) block[place] = (logits[1] as number) - (logits[0] as number);
    else block.set(logits, place * this.#width);
    this.#targets.push(target);
  }

  #at(row: number, column: number): number {
    const block = this.#blocks[Math.floor(row / this.#blockRows)] as Float32Array | Float64Array;
    return block[(row % this.#blockRows) * this.#width + column] as number;
  }

  /** The mean AUC of the given classes, at least two, by their softmax probabilities. */
  auc(present: readonly number[]): number {
    const targets = Uint32Array.from(this.#targets);
    if (this.#width === 1) return rocAuc(targets, 1, (row) => this.#at(row, 0));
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
    const areas = present.map((column) => rocAuc(targets, column, (row) => probability(row, column)));
    return areas.reduce((sum, area) => sum + area, 0) / areas.length;
  }
}
