/**
 * The local rules of runs that name none, so these values hold for released runs, too. A better one belongs in the `recipe`
 * of new runs. A later preset overrides an earlier one, and `recipe-of.ts` decides which apply.
 */
import type { Preset } from '../record.ts';

export const presets = {
  /** The moments of a fresh optimizer are noise at first. */
  default: { schedule: { warmupSteps: 10, peerScaling: 0 }, personal: { rateShare: 0.5, epochsMax: 1 } },
  /** Three general samples have about 90 tokens. */
  'fine-tuning': { replay: { samples: 3, clipShare: 0 } },
  /** The benchmark `confidential` checks these together. */
  'no-memorize': {
    schedule: { exposureMax: 2.5, exposureCeiling: 0 },
    loss: { goldfishEvery: 4, newWordEvery: 3, deduplicate: true, windowMax: 0 },
    tags: { maskPrompts: true },
    merge: { interpolation: 0 },
  },
  memorize: { loss: { studyMaterial: true } },
  /** The first tokens of an answer decide which passage follows, and take longest to learn. */
  passages: { loss: { adaptiveSampling: true, openingWeight: 4 } },
  /** The benchmark `retention` checks these two. */
  'generative-replay': { tags: { replayShare: 1 / 3 } },
  tags: { tags: { share: 1 / 3 } },
  /**
   * In a run that was made for DP-SGD. Noise fills Adam's second moments, so a private peer needs a multiple of the rate that
   * suits a peer without noise. A mean of clipped gradients is short, so replay is clipped, too.
   */
  private: { privacy: { rateFactor: 8 }, replay: { samples: 12, clipShare: 0.08 } },
  /** In other runs of fine-tuning. A step's noise is the same for any number of units, so steps are large and few. */
  'private-guest': { privacy: { lotSize: 64, steps: 80 } },
  /** The patience spans two measurements at least. */
  'early-stopping': {
    stopping: {
      improvement: 0.02,
      patienceEpochs: 1,
      patienceStepsMin: 8,
      patienceStepsMax: 0,
      validationStepsMax: 32,
    },
  },
  /** A latecomer gets the low rate of the schedule's end, and needs more epochs for its `exposureMin`. */
  'no-memorize-stopping': {
    schedule: { rewarm: 0 },
    stopping: { patienceStepsMin: 24, epochsMax: 3, stepsMin: 24, exposureMin: 1.25 },
  },
  /** Pretraining gains slowly, and crosses plateaus. Validation takes 1 % of the time with `init`'s batch. */
  'pretraining-stopping': {
    stopping: { improvement: 0.002, patienceStepsMin: 256, validationStepsMax: 128 },
  },
  /** A classifier or a regression gains its last points of accuracy slowly, and its steps are cheap. */
  'supervised-stopping': {
    stopping: { improvement: 0.002, patienceEpochs: 3, patienceStepsMin: 24, patienceStepsMax: 600 },
  },
  /** Some cloze questions fit several sentences, so documents usually end at `studyEpochsMax`. */
  'study-stopping': {
    stopping: {
      improvement: 0.05,
      patienceEpochs: 8,
      patienceStepsMin: 32,
      validationStepsMax: 0,
      studyEpochsMax: 55,
      stepsMin: 80,
      recall: 0.9,
    },
  },
  /** A quiz costs more than a step, and passages seldom pass it early. */
  'passages-stopping': { stopping: { patienceStepsMin: 64 } },
} as const satisfies Record<string, Preset>;

/** One replay serves at most so many steps of a round. */
export const replayEveryMax = 4;
