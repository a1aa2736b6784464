/**
 * Inner steps: micro-batches of sample, forward and backward, then clip and update. Counts what they did. A slice is
 * one micro-batch, so that calls are served also in the middle of a step that averages many; what the step has so far
 * is part of the checkpoint.
 */
import { type RunConfig, tokensPerStep } from '@murmuration/base';
import type { SampleSource } from '@murmuration/datasets';
import { learningRateAt } from '@murmuration/delta';
import { longStepMs, progressMs, rateRise, skippedStepsMax } from '../defaults.ts';
import { sequencesIn, tokensIn } from '../graph/passes.ts';
import type { TrainProgress } from '../local-trainer.ts';
import { type Blend, plainSum } from '../optimizers/optimizer.ts';
import type { Lots } from '../private/lots.ts';
import type { Job } from '../schedule/schedule.ts';
import { giveUp } from './give-up.ts';
import type { AddKl } from './kl.ts';
import type { Learner } from './learner.ts';
import { type LossDivisor, weightOf } from './loss-divisor.ts';
import { createLossWatch } from './loss-watch.ts';
import type { TrainingContext } from './training-context.ts';

/** Inner steps to come. */
export interface Training {
  /** A piece of training; `stop` ends it before the next micro-batch. */
  plan(plan: { readonly steps: number; readonly round: number; readonly samples?: number }): Job & {
    stop(): void;
    result(): TrainProgress;
  };
  /** For local parameters of which no delta can be made. */
  giveUp(): void;
}

/** What inner steps need. */
interface TrainingInit extends TrainingContext {
  readonly learner: Learner;
  readonly source: SampleSource;
  /** The source of private steps. */
  readonly lots?: Pick<Lots, 'tokens' | 'stepShare'> | undefined;
  readonly kl?: AddKl | undefined;
  /** The target of padding, in a run on text that has one. */
  readonly ignored?: number | undefined;
  /** Absent where all micro-batches count alike. */
  readonly divisor?: LossDivisor | undefined;
  /** Asked before each micro-batch; always unless given. */
  readonly mayStep?: (() => boolean) | undefined;
}

/** Tokens without padding in the latest micro-batch; nothing where samples have no padding. */
const unpaddedTokens = ({ learner, ignored }: TrainingInit): number | undefined =>
  ignored === undefined ? undefined : tokensIn(sequencesIn(learner.inputs, ignored));

/** What became of a micro-batch: the mean loss of a step that it completed, or nothing yet, or no step. */
type Outcome = number | 'collecting' | 'skipped' | 'stuck';

/** The step under way is not taken; the next one has new samples. After several in a row it is not the samples. */
function skip(init: TrainingInit): Outcome {
  const { learner, counters } = init;
  learner.discard();
  counters.stepLossSum = 0;
  counters.skipped++;
  counters.skippedInRow++;
  return counters.skippedInRow < skippedStepsMax ? 'skipped' : giveUp(init);
}

/** Counts the targets of the next micro-batch. The blend keeps a sum at the weighted mean times the micro-batches. */
function weigh({ run, learner, divisor, counters }: TrainingInit): Blend | undefined {
  if (!divisor || run.inner.accumulate === 1) return undefined;
  const { collected, inputs } = learner;
  const weight = weightOf(inputs, divisor);
  // Checkpoints up to version 0.6.0 have no weight.
  const before = collected === 0 ? 0 : (counters.stepWeight ?? collected * weight);
  const all = before + weight;
  counters.stepWeight = all;
  if (collected === 0 || all === 0) return undefined;
  const factorOf = (part: number): number =>
    ((collected + 1) * Math.max(part, divisor.min)) / Math.max(all, divisor.min);
  return { kept: factorOf(before) / collected, added: factorOf(weight) };
}

interface StepSettings {
  readonly learningRate: number;
  readonly decayFactor: number;
  /** Of this peer in all samples. */
  readonly share: number;
  onPart(share: number): void;
}

async function advance(init: TrainingInit, settings: StepSettings): Promise<Outcome> {
  const { learningRate, decayFactor, share, onPart } = settings;
  const { run, learner, source, tokensPerByte = 1, counters, tell } = init;
  await source.fill(learner.inputs);
  const blend = weigh(init);
  const loss = tokensPerByte * (await learner.collect(counters.microBatches, blend, onPart));
  if (learner.scores) source.grader?.()?.(learner.scores);
  counters.microBatches++;
  const { kept, added } = blend ?? plainSum;
  counters.stepLossSum = kept * counters.stepLossSum + added * loss;
  const isWhole = source.isStepWhole ?? learner.collected >= run.inner.accumulate;
  if (!isWhole && Number.isFinite(counters.stepLossSum)) return 'collecting';
  const mean = counters.stepLossSum / learner.collected;
  await init.kl?.(learner, counters.step);
  const norm = await learner.gradientNorm();
  if (!Number.isFinite(mean) || !Number.isFinite(norm)) return skip(init);
  if (counters.skippedInRow > 0)
    tell({ kind: 'steps-skipped', count: counters.skipped, step: counters.step });
  // Clipping scales the gradient by the share's root, and the rate makes up for that in Adam's numerator.
  const root = Math.sqrt(share);
  const clipped = share < 1 ? Math.max(norm, run.inner.clipNorm) / root : norm;
  await learner.update((learningRate * counters.rateShare) / root, clipped, decayFactor * root);
  counters.step++;
  counters.stepsSinceEncode++;
  counters.lossSum += mean;
  counters.stepLossSum = 0;
  counters.skippedInRow = 0;
  counters.resetsInRow = 0;
  counters.rateShare = Math.min(1, counters.rateShare * rateRise);
  return mean;
}

/** Of the weight decay, with so many samples at all peers together. */
export const decayFactorOf = ({ inner }: RunConfig, samples: number | undefined): number =>
  samples ? Math.sqrt((inner.decaySamples ?? samples) / samples) : 1;

/** Trains the local parameters. */
export function createTraining(init: TrainingInit): Training {
  const { run, counters, report, timeUse } = init;
  const risenBy = createLossWatch();
  /** Of the newest step; there is none before the first. */
  let lastLoss: number | undefined;

  return {
    giveUp: () => void giveUp(init),
    plan({ steps, round, samples }) {
      const learningRate = learningRateAt(run, round) * (init.rateShareAt?.(round) ?? 1);
      const share = (samples && init.shareOf?.(samples)) || 1;
      const decayFactor = decayFactorOf(run, samples);
      let startedMs = 0;
      let reportedMs = 0;
      let stepBeganMs = 0;
      let done = 0;
      let lossSum = 0;
      let losses = 0;
      let stopped = false;
      let tokens = 0;
      const result = (): TrainProgress => {
        const perSecond = done > 0 ? 1_000 / (performance.now() - startedMs) : 0;
        return {
          step: counters.step,
          stepsSinceEncode: counters.stepsSinceEncode,
          loss: losses > 0 ? lossSum / losses : (lastLoss ?? 0),
          tokensPerSecond: perSecond * (tokens || done * tokensPerStep(run)),
          stepsPerSecond: perSecond * done,
          time: timeUse(),
        };
      };
      /** `part`: the share of the micro-batch under way. */
      function tellProgress(part: number): void {
        const nowMs = performance.now();
        const isLong = nowMs - stepBeganMs >= longStepMs;
        if ((lastLoss === undefined && !isLong) || nowMs - reportedMs < progressMs) return;
        reportedMs = nowMs;
        const stepProgress = init.lots?.stepShare ?? (init.learner.collected + part) / run.inner.accumulate;
        report({ ...result(), loss: lastLoss ?? 0, ...(isLong && { stepProgress }) });
      }
      return {
        activity: 'training',
        async slice() {
          if (stopped || done >= steps || init.mayStep?.() === false) return true;
          if (startedMs === 0) startedMs = reportedMs = stepBeganMs = performance.now();
          const outcome = await advance(init, {
            learningRate,
            decayFactor,
            share,
            onPart: (part) => part < 1 && tellProgress(part),
          });
          if (outcome !== 'collecting') stepBeganMs = performance.now();
          const unpadded = unpaddedTokens(init);
          tokens += unpadded ?? init.lots?.tokens ?? 0;
          if (unpadded !== undefined && outcome !== 'skipped' && outcome !== 'stuck')
            counters.moreTokens =
              (counters.moreTokens ?? 0) + unpadded - tokensPerStep(run) / run.inner.accumulate;
          if (typeof outcome === 'number') done++;
          // A step without samples, such as an empty lot, has measured nothing.
          if (typeof outcome === 'number' && outcome !== 0) {
            losses++;
            lastLoss = outcome;
            lossSum += outcome;
            const count = risenBy(outcome);
            if (count !== undefined) init.tell({ kind: 'loss-risen', count, step: counters.step });
          }
          tellProgress(0);
          return stopped || done >= steps || outcome === 'stuck';
        },
        stop() {
          stopped = true;
        },
        result,
      };
    },
  };
}
