/** For our other packages only: any release may change these. */
export { checkpointStepsWithoutNoise } from './child/engine-checkpoint.ts';
export type { PoolEngine, SiteEngine } from './engine.ts';
