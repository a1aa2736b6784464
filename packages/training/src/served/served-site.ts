import { randomUUID } from 'node:crypto';
import type { Cid } from '@murmuration/base';
import type { TrainingHead } from '@murmuration/delta';
import { type EncodedDelta, giveUpTrained } from '@murmuration/delta';
import type { SiteGradient, SummedGradient, SummedSteps } from '../steps/summed-steps.ts';
import { type Base, ServedTrainer } from './served-trainer.ts';
import { nothingUnsent } from './trainer-parts.ts';

/** A site of secure aggregation hands its gradients out, and steps only by the sums of all sites. */
export class ServedSite extends ServedTrainer {
  beginSummedSteps(block: Cid): Cid | undefined {
    const { data, lots, protection } = this.parts;
    if (block !== this.state.head.position.block) return undefined;
    // The noisy count of units leaves before the first step.
    protection?.pay(0);
    // A site that repeated its batches would cancel out of the difference of two sums.
    const source = lots ?? data.source({ seed: randomUUID(), position: 0 });
    this.training = source && this.trainingOn(source);
    this.reset(true);
    this.#summed.keep();
    return block;
  }

  async siteGradient(): Promise<SiteGradient> {
    const { protection } = this.parts;
    const { counters } = this.state;
    Object.assign(counters, nothingUnsent);
    const progress = await this.train({ steps: 1, round: 0 });
    Object.assign(counters, nothingUnsent);
    const budget = protection && { spent: protection.pay(1), stepsLeft: protection.budget.stepsLeft };
    if (!budget) counters.stepsWithoutNoise++;
    return { gradient: this.#summed.takeGradient(), loss: budget ? 0 : progress.loss, progress, budget };
  }

  stepBySum(sum: SummedGradient): Promise<void> {
    // As a job, so that no block is applied in the middle of it.
    const slice = (): Promise<boolean> => this.#summed.step(sum).then(() => true);
    return this.parts.schedule.start({ activity: 'training', slice });
  }

  /** The deltas of all sites come from the same sums, whose steps are paid for. */
  protected override encodeHead(head: TrainingHead, from: Base): EncodedDelta {
    const { init, protection } = this.parts;
    const { steps } = init.run.round;
    const ofAll = { stepsSinceEncode: steps, lossSum: steps * this.#summed.loss, moreTokens: 0 };
    giveUpTrained(head, false);
    this.#summed.restore();
    const pay = protection && (() => protection.budget.spent);
    return super.encodeHead(head, from, { check: undefined, pay }, { ...this.state.counters, ...ofAll });
  }

  protected override onEncoded(): void {
    this.#summed.restore();
  }

  protected override onMoved(): void {
    this.#summed.restore();
  }

  /** A site's own samples must not change the common optimizer. */
  protected override giveUpSteps(): void {
    this.parts.learner?.discard();
  }

  get #summed(): SummedSteps {
    return this.parts.summed as SummedSteps;
  }
}
