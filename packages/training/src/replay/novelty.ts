import { novelty } from './defaults.ts';

/** Tells text of another kind from a peer's own, by a hashed bigram model. Replaying its own kind only replaces real text by worse. */
export class Novelty {
  readonly #pairs = new Float32Array(novelty.slots);
  readonly #singles = new Float32Array(novelty.slots);
  #total = 0;
  /** Of the latest own samples, each before it was counted. */
  readonly #losses: number[] = [];

  addOwn(sample: Uint32Array): void {
    if (this.#total > novelty.tokensMax) return;
    if (this.#losses.push(this.#lossOf(sample)) > novelty.samples) this.#losses.shift();
    for (const [at, token] of sample.entries()) {
      (this.#singles[slotOf(token)] as number)++;
      (this.#pairs[slotOf(token, sample[at - 1])] as number)++;
    }
    this.#total += sample.length;
  }

  isNovel(sample: Uint32Array): boolean {
    const loss = this.#lossOf(sample);
    return this.#losses.filter((own) => own < loss).length > novelty.quantile * this.#losses.length;
  }

  #lossOf(sample: Uint32Array): number {
    const count = (token = 0): number => this.#singles[slotOf(token)] as number;
    const total = sample.reduce((sum, token, at) => {
      const prior = (novelty.smoothing * (count(token) + 1)) / (this.#total + 1);
      const pairs = this.#pairs[slotOf(token, sample[at - 1])] as number;
      return sum - Math.log((pairs + prior) / (count(sample[at - 1]) + novelty.smoothing));
    }, 0);
    return total / sample.length;
  }
}

const slotOf = (token: number, previous = 0): number =>
  ((Math.imul(previous, 0x9e3779b1) >>> 8) + token) % novelty.slots;
