/**
 * Inner steps that a trainer makes: a piece of training becomes one or more orders. While one is under way the engine
 * serves calls and evaluates. What an order has trained is in θ_local, and counts, when it has been answered.
 */
import { tokensPerStep } from '@murmuration/base';
import type { SampleSource } from '@murmuration/datasets';
import { learningRateAt } from '@murmuration/delta';
import { type Progress, type Trained, TrainerError } from '@murmuration/trainer';
import { orderSeconds, orderSecondsMax, progressMs, rateRise, skippedStepsMax } from '../defaults.ts';
import type { TrainProgress } from '../local-trainer.ts';
import type { Elsewhere } from '../schedule/schedule.ts';
import type { CommonMoments } from '../steps/common-moments.ts';
import { giveUp } from '../steps/give-up.ts';
import { createLossWatch } from '../steps/loss-watch.ts';
import { decayFactorOf, type Training } from '../steps/training.ts';
import type { TrainingContext } from '../steps/training-context.ts';
import type { Turn } from './kept-trainer.ts';
import type { OpenedTrainer } from './open-trainer.ts';
import type { Changes } from './trainer-vectors.ts';

interface OrderedTrainingInit extends TrainingContext {
  readonly trainer: Pick<OpenedTrainer, 'kept' | 'vectors' | 'samples' | 'kl'>;
  readonly source: SampleSource;
  readonly moments: Pick<CommonMoments, 'areDue'> | undefined;
}

/** What a piece of training has come to. */
interface Done {
  steps: number;
  lossSum: number;
  tokens: number;
  seconds: number;
}

/** Trains the local parameters by orders to a trainer. */
export function createOrderedTraining(init: OrderedTrainingInit): Training {
  const { run, counters, source, tokensPerByte = 1 } = init;
  const { kept, vectors, samples } = init.trainer;
  const risenBy = createLossWatch();
  let lastLoss: number | undefined;
  /** Grows where a step takes longer than an order may. */
  let seconds = orderSeconds;

  /** Counts what is in θ_local now. */
  function count({ steps, loss, tokens, skipped }: Trained): void {
    counters.skipped += skipped;
    counters.skippedInRow += skipped;
    if (steps === 0) return;
    if (counters.skippedInRow > 0)
      init.tell({ kind: 'steps-skipped', count: counters.skipped, step: counters.step });
    counters.skippedInRow = 0;
    counters.step += steps;
    counters.stepsSinceEncode += steps;
    counters.lossSum += steps * loss;
    counters.moreTokens = (counters.moreTokens ?? 0) + tokens - steps * tokensPerStep(run);
    counters.microBatches += steps * run.inner.accumulate;
    counters.resetsInRow = 0;
    counters.rateShare = Math.min(1, counters.rateShare * rateRise ** steps);
    for (let step = 0; step < steps; step++) {
      const risen = risenBy(loss);
      if (risen !== undefined) init.tell({ kind: 'loss-risen', count: risen, step: counters.step });
    }
  }

  return {
    giveUp: () => void giveUp(init),
    plan({ steps, round, samples: ofAll }) {
      const weights = ofAll
        ? { share: init.shareOf?.(ofAll) ?? 1, decayFactor: decayFactorOf(run, ofAll) }
        : {};
      const learningRate = learningRateAt(run, round) * (init.rateShareAt?.(round) ?? 1);
      const done: Done = { steps: 0, lossSum: 0, tokens: 0, seconds: 0 };
      const stop = new AbortController();
      let reportedMs = 0;

      const result = (under: Progress = { steps: 0, loss: 0, tokens: 0 }, since = 0): TrainProgress => {
        const all = done.steps + under.steps;
        const time = done.seconds + since;
        return {
          step: counters.step + under.steps,
          stepsSinceEncode: counters.stepsSinceEncode + under.steps,
          loss: all > 0 ? (done.lossSum + under.steps * under.loss) / all : (lastLoss ?? 0),
          tokensPerSecond: time > 0 ? (done.tokens + under.tokens) / time : 0,
          time: init.timeUse(),
        };
      };

      /** Counts an answer; true where training leads nowhere. */
      function take(trained: Trained, wanted: number, tookSeconds: number, hasMoments: boolean): boolean {
        const isEarly = trained.steps < wanted && !stop.signal.aborted && tookSeconds < seconds;
        const skipped = trained.skipped + (trained.steps === 0 ? counters.skippedInRow : 0);
        const isDiverged = isEarly && skipped >= skippedStepsMax;
        if (isEarly && trained.steps + trained.skipped === 0)
          throw new TrainerError('The trainer replied without running a step.', { code: 'nonsense' });
        if (trained.steps === 0 && !isEarly) seconds = Math.min(orderSecondsMax, 2 * seconds);
        const outcome = vectors.takeIn(trained.steps, hasMoments, trained.movable);
        if (outcome === 'given-up') return false;
        if (outcome === 'not-finite') return giveUp(init) === 'stuck';
        const loss = trained.loss * tokensPerByte;
        count({ ...trained, loss });
        done.steps += trained.steps;
        done.lossSum += trained.steps * loss;
        done.tokens += trained.tokens;
        done.seconds += tookSeconds;
        if (trained.steps > 0) lastLoss = loss;
        return isDiverged && giveUp(init) === 'stuck';
      }

      /** True where training leads nowhere. */
      async function* order({
        trainer,
        interrupted,
        worked,
        stopped,
      }: Turn): AsyncGenerator<Elsewhere, boolean> {
        const end = (): void => trainer.stop();
        const makeWay = (): void => trainer.stop(true);
        let told: Changes = { changed: true, fresh: false, moments: false };
        try {
          const isGiven = trainer.samples === 'given';
          const kl = trainer.replays ? init.trainer.kl : undefined;
          const scores = isGiven && trainer.weighs && samples.scores;
          // A step's scores decide the samples of the next one.
          const left = scores ? 1 : steps - done.steps;
          const wanted = isGiven || kl ? Math.min(left, samples.stepsMax) : left;
          const given = {
            ...(isGiven && { samples: await samples.give(source, wanted) }),
            ...kl?.give(counters.step, wanted),
            ...(scores && { scores }),
          };
          // The next delta may start from the block after this round's.
          const skipMoments = !init.moments?.areDue(round + 1);
          const startedMs = performance.now();
          const since = (): number => (performance.now() - startedMs) / 1_000;
          const onProgress = ({ loss, ...progress }: Progress): void => {
            if (progress.steps === 0 || performance.now() - reportedMs < progressMs) return;
            reportedMs = performance.now();
            init.report(result({ ...samples.unpadded(progress), loss: loss * tokensPerByte }, since()));
          };
          told = vectors.begin();
          const rate = learningRate * counters.rateShare;
          const answer = trainer.train(
            { steps: wanted, learningRate: rate, ...weights, ...told, skipMoments, seconds, ...given },
            onProgress,
          );
          stop.signal.addEventListener('abort', end);
          interrupted.addEventListener('abort', makeWay);
          if (interrupted.aborted) makeWay();
          yield { until: Promise.allSettled([answer]), isWork: true };
          const trained = samples.unpadded(await answer);
          if (scores && trained.steps > 0) {
            samples.grade();
            onProgress(trained);
          }
          if (isGiven) samples.use(interrupted.aborted ? trained.steps + trained.skipped : wanted);
          const isCutShort = interrupted.aborted && trained.skipped < skippedStepsMax;
          const isStuck = take(trained, isCutShort ? trained.steps : wanted, since(), !skipMoments);
          worked();
          return isStuck;
        } catch (error) {
          vectors.note({ ...told, changed: true });
          stopped(error);
          return false;
        } finally {
          stop.signal.removeEventListener('abort', end);
          interrupted.removeEventListener('abort', makeWay);
          vectors.end();
        }
      }

      async function* work(): AsyncGenerator<Elsewhere, void> {
        while (!stop.signal.aborted && done.steps < steps) {
          const waiting = kept.turn(stop.signal);
          yield { until: waiting, isWork: false };
          const turn = await waiting;
          if (!turn) return;
          try {
            if (yield* order(turn)) return;
          } finally {
            turn.end();
          }
        }
      }

      const working = work();
      return {
        activity: 'training',
        async slice() {
          const { done: isDone, value } = await working.next();
          return isDone ? true : value;
        },
        stop: () => stop.abort(),
        result: () => result(),
      };
    },
  };
}
