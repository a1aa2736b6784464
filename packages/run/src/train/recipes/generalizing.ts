/** What LoRA among trusted peers changes in the recipe of fine-tuning, if the founder has chosen `--no-memorize`. */
import type { Overrides } from '@murmuration/recipe';
import { generalizing, step } from '@murmuration/recipe/presets';
import type { DataSize, Pace } from './fine-tuning-plan.ts';

export function paceOf(data: DataSize): Pace {
  const { conversations, conversationTokens, learnedTokens = conversationTokens, textTokens } = data;
  if (conversationTokens > textTokens) {
    const { answerTokensMax, ...ofLabels } = generalizing.labels;
    const areLabels = learnedTokens + textTokens <= answerTokensMax * conversations;
    return { ...generalizing.conversations, ...(areLabels && ofLabels) };
  }
  const { lengths, longest, epochStepsMax } = generalizing.windows;
  const windowMax = lengths.find((length) => textTokens <= length * epochStepsMax) ?? longest;
  const replayTokens = Math.min(step.tokens, textTokens / generalizing.epochReplaysMin);
  const replayEvery = Math.max(1, Math.floor(replayTokens / windowMax));
  return { ...generalizing.text, windowMax, stepTokens: windowMax, replayEvery };
}

export const rulesOf = (pace: Pace): Overrides => ({
  'schedule.warmupSteps': generalizing.warmupSteps,
  'schedule.peerScaling': generalizing.peerScaling,
  'schedule.rewarm': generalizing.rewarm,
  'schedule.exposureCeiling': pace.exposureCeiling,
  'loss.windowMax': pace.windowMax,
  'replay.every': pace.replayEvery,
  ...(pace.interpolation && { 'merge.interpolation': pace.interpolation }),
  'stopping.validationStepsMax': generalizing.validationStepsMax,
  'stopping.epochsMax': pace.epochs,
  'stopping.exposureMin': 0,
});
