import type { Waiting } from '@murmuration/trainer';

/** What keeps an engine from some of its steps. It trains on. */
export type TrainingTrouble =
  /** `count` files that were read at an earlier start are missing; `first` is one of them. */
  | { readonly kind: 'files-missing'; readonly count: number; readonly first: string }
  /**
   * The data has `count` privacy units, but the sampling rate is set for a very different number, `planned`.
   */
  | { readonly kind: 'units-miscounted'; readonly count: number; readonly planned: number }
  /** An override of the recipe is ignored, or protects the data less. */
  | { readonly kind: 'recipe-warning'; readonly count: number; readonly problem: string }
  /** The local part starts anew after `count` steps, because the present privacy budget does not cover them. */
  | { readonly kind: 'local-part-reset'; readonly count: number }
  /** `count` samples have been skipped so far; `first` describes the problem with one of them. */
  | { readonly kind: 'samples-skipped'; readonly count: number; readonly first: string }
  /**
   * `count` steps have been skipped so far because their loss or gradient was not finite. The next step succeeded.
   */
  | { readonly kind: 'steps-skipped'; readonly count: number; readonly step: number }
  /** The loss is finite, but has risen by a factor of more than `count`. */
  | { readonly kind: 'loss-risen'; readonly count: number; readonly step: number }
  /**
   * The trainer exited, hung or violated the protocol for the `count`-th time, and restarts in `secondsToStart`
   * seconds. Progress that it had not returned is lost.
   */
  | {
      readonly kind: 'trainer-stopped';
      readonly count: number;
      readonly reason: string;
      readonly secondsToStart: number;
    }
  /** The run fine-tunes with KL regularization, but the external `trainer` trains without it. `count` is 1. */
  | { readonly kind: 'trainer-lacks-replay'; readonly count: number; readonly trainer: string }
  /** The external `trainer` does not follow these `keys` of the recipe. `count` is 1. */
  | {
      readonly kind: 'trainer-lacks-recipe';
      readonly count: number;
      readonly trainer: string;
      readonly keys: readonly string[];
    }
  /** Samples of `count` absent peers are drawn from the model and trained on. With `problem`, no more can be drawn. */
  | { readonly kind: 'generative-replay'; readonly count: number; readonly problem?: string }
  /** The `count`-th job, `name`, has attached. Without `name`, none is attached. */
  | { readonly kind: 'job'; readonly count: number; readonly name?: string }
  /** The folder of attached jobs cannot be used, or a job has written something invalid. */
  | { readonly kind: 'job-failed'; readonly count: number; readonly problem: string }
  /** The trainer is training again after `count` stops. */
  | { readonly kind: 'trainer-restarted'; readonly count: number }
  /**
   * The trainer is not ready `seconds` after its start or, with `isAtWork`, has been silent for that long. `output`
   * is the path of its log.
   */
  | ({ readonly kind: 'trainer-awaited'; readonly count: number } & Waiting)
  /**
   * Several steps in a row were not finite, for the `count`-th time. Training restarts from the certified
   * parameters, temporarily at `learningRateShare` of the learning rate. With `stuck`, that fails too and is retried
   * periodically.
   */
  | {
      readonly kind: 'training-reset';
      readonly count: number;
      readonly step: number;
      readonly lostSteps: number;
      readonly learningRateShare: number;
      readonly stuck: boolean;
    };
