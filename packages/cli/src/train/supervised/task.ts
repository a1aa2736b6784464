import type { RunModel } from '@murmuration/run';
import type { StatusRow } from '../../words/status-rows.ts';
import type { TrainOptions } from '../terms/train-options.ts';

/** A classifier or a regression that `murmur train` creates a run for. */
export interface Task {
  /** Selects the training settings in `recipes.ts`. */
  readonly recipe: 'table' | 'images' | 'pretrained' | 'encoder';
  /** The run's name, unless the founder gives one. */
  readonly name: string;
  readonly model: RunModel;
  /** Options that the model decides, such as a fixed batch size or the path of its file. */
  readonly options?: Partial<TrainOptions>;
  /** What the founder reads about model and data, above the settings. */
  readonly rows: readonly StatusRow[];
}

/**
 * Returns `undefined` if model and options ask for another kind of task. `model` is a path or a Hugging Face name.
 * `given` has the options that were typed, without defaults.
 */
export type TaskMaker = (
  model: string | undefined,
  options: TrainOptions,
  given: Partial<TrainOptions>,
) => Promise<Task | undefined>;
