/**
 * Data-parallel steps, for secure aggregation. A site's gradient is handed out, and only the sum of all sites' gradients
 * reaches the optimizer. So θ_local, and every delta, follows from the sums alone.
 *
 * Blocks do not move these parameters. A delta is their distance from θ, so θ follows them, whatever compression has left out.
 */
import { assert, type Cid, EngineError, type RunConfig } from '@murmuration/base';
import { learningRateAt } from '@murmuration/delta';
import type { TrainProgress } from '../local-trainer.ts';
import type { Optimizer } from '../optimizers/optimizer.ts';
import type { Learner } from './learner.ts';
import { decayFactorOf } from './training.ts';

export interface SiteGradient {
  /** The mean over a step's samples. */
  readonly gradient: Float32Array;
  /** 0 with differential privacy. */
  readonly loss: number;
  readonly progress: TrainProgress;
  /** With differential privacy: the budget after this gradient, which is paid for. */
  readonly budget?: { readonly spent: number; readonly stepsLeft: number } | undefined;
}

export interface SummedGradient {
  readonly gradient: Float32Array;
  readonly loss: number;
  /** Of the learning rate's schedule. */
  readonly round: number;
  readonly samples: number;
}

/** The calls of an engine at a site. */
export interface SiteTrainer {
  /** Begins at θ with a fresh optimizer, and returns the block, if θ is that block's. */
  beginSummedSteps(block: Cid): Promise<Cid | undefined>;
  /** Throws `EngineError` `budget-spent`, `not-finite`. */
  siteGradient(): Promise<SiteGradient>;
  stepBySum(sum: SummedGradient): Promise<void>;
}

export class SummedSteps {
  /** Its `update` only keeps the gradient. */
  readonly learner: Learner;
  readonly #run: RunConfig;
  readonly #optimizer: Optimizer;
  #parameters: Float32Array | undefined;
  #gradient: Float32Array | undefined;
  #losses: number[] = [];

  constructor(run: RunConfig, learner: Learner, optimizer: Optimizer) {
    this.#run = run;
    this.#optimizer = optimizer;
    this.learner = {
      inputs: learner.inputs,
      isRemote: learner.isRemote,
      get collected() {
        return learner.collected;
      },
      collect: (...batch) => learner.collect(...batch),
      gradientNorm: () => learner.gradientNorm(),
      pull: (what) => learner.pull(what),
      push: (what) => learner.push(what),
      discard: () => learner.discard(),
      update: async () => {
        await learner.pull('all');
        const { sum, gradient, collected } = optimizer;
        this.#gradient = (sum ?? gradient).map((value) => value / collected);
        optimizer.discard();
      },
    };
  }

  /** Of all sites, over a round's steps. */
  get loss(): number {
    return this.#losses.reduce((sum, loss) => sum + loss / this.#losses.length, 0);
  }

  /** The optimizer's parameters are those of all sites. */
  keep(): void {
    this.#parameters = this.#optimizer.parameters.slice();
  }

  /** After a block or a delta has moved them. */
  restore(): void {
    if (this.#parameters) this.#optimizer.parameters.set(this.#parameters);
  }

  takeGradient(): Float32Array {
    assert(this.#parameters, 'summed steps have begun');
    const gradient = this.#gradient;
    // With zeros in its place, the sum would be that of the other sites.
    if (!gradient)
      throw new EngineError(
        "Cannot continue masked training: this site's gradients are not finite. Check the data with `murmur data show`, or create a run with a lower --learning-rate.",
        { code: 'not-finite' },
      );
    this.#gradient = undefined;
    return gradient;
  }

  async step({ gradient, loss, round, samples }: SummedGradient): Promise<void> {
    const [run, optimizer] = [this.#run, this.#optimizer];
    (optimizer.sum ?? optimizer.gradient).set(gradient);
    optimizer.collected = 1;
    await optimizer.update(learningRateAt(run, round), optimizer.gradientNorm(), decayFactorOf(run, samples));
    this.keep();
    this.learner.push('all');
    this.#losses = [...this.#losses, loss].slice(-run.round.steps);
  }
}
