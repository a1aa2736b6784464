/** The training settings of each kind of task. None depends on data, which a founder may lack or keep secret. */
import type { TrainOptions } from '../terms/train-options.ts';
import type { Task } from './task.ts';

export interface Recipe {
  readonly usual: Partial<TrainOptions>;
  /** Replaces usual settings in a run with differential privacy. */
  readonly private: Partial<TrainOptions>;
}

export const recipes: Readonly<Record<Task['recipe'], Recipe>> = {
  table: {
    usual: { batch: 64, steps: 4, learningRate: 3e-3, k: 1_024, bits: '4' },
    private: { batch: 64, accumulate: 4, steps: 1, learningRate: 1e-2 },
  },
  images: {
    usual: { batch: 32, steps: 4, learningRate: 1e-3, k: 256, bits: '2' },
    private: { batch: 64, accumulate: 4, steps: 1, learningRate: 4e-3 },
  },
  encoder: {
    usual: { batch: 16, steps: 2, learningRate: 1e-3, k: 1_024 },
    private: { batch: 8, accumulate: 8, steps: 1 },
  },
};
