/** The training settings of each kind of task. None depends on data, which a founder may lack or keep secret. */
import type { TrainOptions } from '../terms/train-options.ts';
import type { Task } from './task.ts';

export interface Recipe {
  readonly usual: Partial<TrainOptions>;
  /** Replaces usual settings in a run with differential privacy. */
  readonly private: Partial<TrainOptions>;
}

/**
 * Sites rarely have the same mix of classes, so their gradients differ even at the optimum. Peers therefore exchange a delta
 * after every step or two, and correct their client drift. A round waits `grace` seconds for a slow site.
 */
export const allRecipes: Partial<TrainOptions> = { steps: 1, shift: 0.1, grace: 60 };

/** For the same reason, peers divide by the same second moments, and no part of the error-feedback residual is forgotten. */
export const deltaRecipe = { momentsEvery: 4, feedback: 1, ahead: 0 } as const;

/** Error feedback and drift correction already act as momentum. */
export const adamw = { kind: 'adamw', beta1: 0.5, beta2: 0.99, epsilon: 1e-8 } as const;

/** Without differential privacy, gradients are hardly clipped: a site whose classes the model gets wrong must pull harder. */
export const unclipped: Partial<TrainOptions> = { clip: 100 };

/** With early stopping the last round is unknown. At a constant rate the model keeps swinging between the sites. */
export const openEndedSchedule = { kind: 'cosine', floor: 0.1, floorRound: 600 } as const;

export const recipes: Readonly<Record<Task['recipe'], Recipe>> = {
  table: {
    usual: { batch: 128, learningRate: 1e-2, weightDecay: 0.3, k: 1_024, bits: '4' },
    // A unit is clipped to 1 % of `clip`. At the usual 0.01 all gradients have one length, which miscalibrates probabilities.
    private: { accumulate: 2, learningRate: 2e-2, clip: 400 },
  },
  images: {
    usual: { batch: 64, learningRate: 3e-3, k: 512, bits: '2' },
    private: { accumulate: 4, learningRate: 6e-3, rounds: 200 },
  },
  pretrained: {
    usual: { batch: 32, steps: 2, learningRate: 2e-4, k: 256, bits: '2' },
    private: { batch: 16, accumulate: 16, steps: 1, learningRate: 1e-3 },
  },
  encoder: {
    usual: { batch: 32, learningRate: 1e-3, k: 1_024, bits: '4' },
    private: { batch: 8, accumulate: 8, learningRate: 2e-3 },
  },
};

export const encoderDefaults = {
  train: { kind: 'lora', rank: 8 },
  /** The name of the text column in a run that is created without data. */
  column: 'text',
  context: 256,
  /** With differential privacy every row is computed at full length. */
  privateContext: 128,
  /** For pretrained weights themselves: the largest rate that Devlin et al. (2019) recommend for BERT. */
  fullLearningRate: 5e-5,
} as const;
