import { type RunConfigInput, runDefaults } from '@murmuration/base';

export type InnerSettings = RunConfigInput['inner'];

/** What each optimizer gets besides the learning rate; Muon's numbers are those of Jordan et al. (2024). */
export const optimizers = {
  adamw: runDefaults.inner.optimizer,
  sgd: { kind: 'sgd', momentum: 0.9, nesterov: true },
  muon: {
    kind: 'muon',
    momentum: 0.95,
    nesterov: true,
    iterations: 5,
    rateOfVectors: 0.1,
    beta1: 0.9,
    beta2: 0.99,
    epsilon: 1e-8,
  },
} as const satisfies Readonly<Record<string, InnerSettings['optimizer']>>;

/**
 * What `murmur init` takes for adapters where its founder says nothing; the other defaults suit fresh models. Adapters are
 * small and learn in few steps, so deltas say much of them, often. Found in trainings of 24 steps beside SmolLM2, on
 * conversations, Turkish and medical text: a second step per round added client drift, and the common model was 3 % worse.
 */
export const adapterOptions = { learningRate: 4e-3, steps: 1, k: 1_024 } as const;

/** The same of what has no option: peers train on in view of all that their deltas have not said, and forget none of it. */
export const adapterDeltas = { feedback: 1, ahead: 1, momentsEvery: 4 } as const;

/** A shorter memory of gradients than in long runs from random weights: the loss was 1.5 % lower after 24 steps. */
export const adapterOptimizer = { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 } as const;

/**
 * A pool compresses twice, which delays updates as momentum does, and both together oscillate. With `init`'s β₁ slow
 * volunteers' languages ended 40 % worse (benchmark `convergence`).
 */
export const pooledBeta1 = 0.5;

/**
 * Of a run without a graph. Its jobs have their own optimizers and schedules, so no moments are shared, and error feedback
 * follows no learning rate. A center whose job is queued contributes nothing, and must not retire for that.
 * `bench large` has the choice of k.
 */
export const attachedOptions = {
  k: 512,
  delta: { feedback: 1, ahead: 1, momentsEvery: 0 },
  schedule: 'constant',
  warmupRounds: 0,
  silentAfter: 0,
} as const;
