/** What LoRA among trusted peers changes in the recipe of fine-tuning, if the founder has chosen `--no-memorize`. */
import type { Overrides } from '@murmuration/recipe';
import { generalizing, step } from '@murmuration/recipe/presets';
import type { DataSize } from './fine-tuning-plan.ts';

export interface Pace {
  readonly stepTokens: number;
  readonly epochs: number;
}

export const paceOf = ({ conversationTokens, textTokens }: DataSize): Pace =>
  generalizing[conversationTokens > textTokens ? 'conversations' : 'text'];

/** Small steps share one replay, so that it takes the usual share of the time. */
export const replayEveryOf = ({ stepTokens }: Pace): number => Math.round(step.tokens / stepTokens);

export const rulesOf = (pace: Pace): Overrides => ({
  'schedule.warmupSteps': generalizing.warmupSteps,
  'schedule.peerScaling': generalizing.peerScaling,
  'schedule.rewarm': generalizing.rewarm,
  'loss.windowMax': generalizing.windowMax,
  'replay.every': replayEveryOf(pace),
  'stopping.epochsMax': pace.epochs,
  'stopping.exposureMin': 0,
});
