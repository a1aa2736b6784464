/**
 * Where a run's inner steps happen. The host's learner works on the optimizer's vectors themselves; one on a device
 * keeps them there and has them on the host as a copy, which `pull` and `push` keep true.
 */

import type { Inputs, TargetScores } from '@murmuration/datasets';
import type { TrainingProgram } from '../graph/program.ts';
import type { Blend, Optimizer } from '../optimizers/optimizer.ts';

/** Vectors that the host has, and whoever makes the steps, too. */
export interface SharedVectors {
  /** Whether the optimizer's vectors are copies that are older than those of the learner. */
  readonly isRemote: boolean;
  /** Makes the optimizer's `parameters` those after the last step, or all of its vectors. */
  pull(what: 'parameters' | 'all'): Promise<void>;
  /** The optimizer's `parameters`, its second moments, or all of its vectors were changed on the host. */
  push(what: 'parameters' | 'moments' | 'all'): void;
  /** Forgets what was collected for the step that is under way. */
  discard(): void;
}

/** Micro-batches in, steps out. */
export interface Learner extends SharedVectors {
  /** Samples of the next micro-batch: written before each `collect`. */
  readonly inputs: Inputs;
  /** Of the latest micro-batch, with adaptive study. */
  readonly scores?: TargetScores | undefined;
  /** Micro-batches since the last step. */
  readonly collected: number;
  /** Takes one more micro-batch into the gradient; resolves to its loss. Dropout's masks come from the counter. */
  collect(counter: number, blend?: Blend, onPart?: (share: number) => void): Promise<number>;
  /**
   * The gradient of what `inputs` hold, which no step is made of; used until the next call only. Absent where gradients
   * do not come to the host.
   */
  gradient?(counter: number): Promise<Float32Array>;
  /** Euclidean norm of the mean gradient before clipping, without running statistics. Not finite when it is not. */
  gradientNorm(): Promise<number>;
  /** One step by the mean of what was collected, its norm scaled down to the run's maximum at most. */
  update(learningRate: number, gradientNorm: number, decayFactor?: number): Promise<void>;
}

/** Steps on the host. `onCollected` may change what was collected before a step is made of it. */
export const createHostLearner = (
  program: TrainingProgram,
  optimizer: Optimizer,
  onCollected?: () => void,
): Learner => ({
  inputs: program.inputs,
  scores: program.scores,
  get collected() {
    return optimizer.collected;
  },
  async collect(counter, blend, onPart) {
    const loss = await program.run(counter, onPart);
    optimizer.collect(blend);
    onCollected?.();
    return loss;
  },
  async gradient(counter) {
    await program.run(counter);
    return optimizer.gradient;
  },
  discard: () => optimizer.discard(),
  gradientNorm: async () => optimizer.gradientNorm(),
  update: (...step) => optimizer.update(...step),
  isRemote: false,
  pull: async () => undefined,
  push: () => undefined,
});
