import { privateRateShare } from '../private/private-plan.ts';
import { peerFactorOf, rateShareOf } from '../steps/exposure.ts';
import type { TrainingCounters } from '../steps/training-context.ts';
import type { TrainerParts } from './trainer-parts.ts';

/** This peer's share of a round's learning rate. `contributors` are those of the newest block. */
export function ownRateShare(
  { init, recipe, data, protection }: TrainerParts,
  counters: TrainingCounters,
  round: number,
  contributors: number,
): number {
  const { rateFactor } = recipe.privacy;
  const { peerScaling, rewarm, exposureMax, exposureCeiling } = recipe.schedule;
  const { run } = init;
  // The mean of several peers has less noise, so whitened adapters bear a higher rate.
  if (rateFactor) return privateRateShare(run, rateFactor) * peerFactorOf(contributors, peerScaling);
  const text = data.report?.training;
  // Elsewhere, a higher rate would amplify the noise of DP-SGD.
  const factor = protection ? 1 : peerFactorOf(contributors, peerScaling);
  if (!text || !(exposureMax || rewarm)) return factor;
  const { tokens } = text;
  if (counters.dataSince?.tokens !== tokens)
    counters.dataSince = { step: counters.step, tokens, earlierTokens: counters.dataSince?.tokens ?? 0 };
  const epochSteps = Math.max(1, text.samples / (run.batch * run.inner.accumulate));
  const steps = counters.step - counters.dataSince.step;
  const { stepsMin, epochsMax } = recipe.stopping;
  // One more file must not repeat all others at the peak rate.
  const newShare = Math.max(0, 1 - (counters.dataSince.earlierTokens ?? 0) / tokens);
  const own = { share: rewarm * newShare, steps: Math.max(stepsMin, epochsMax * epochSteps) };
  const peer = { run, epochSteps, rewarm: own, exposureMax, exposureCeiling, peerScaling };
  return factor * rateShareOf(peer, steps, round, contributors);
}
