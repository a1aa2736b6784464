/** For our other packages only: any release may change these. */

export type { GeneratedAnswers, OwnText, Recitation } from '@murmuration/evaluator/internal';
export type { PooledDelta } from '@murmuration/parameters/internal';
export { createFullEngine } from './child/create-engine.ts';
export { checkpointStepsWithoutNoise } from './child/engine-checkpoint.ts';
export { forgetLastDelta } from './disk/checkpoint.ts';
export type { FullEngine } from './engine.ts';
