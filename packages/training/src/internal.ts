/** For our other packages only: any release may change these. */

export { privatePlan, privateTuning } from './defaults.ts';
export { amendedGenesis } from './graph/first-weights.ts';
export type { PoolTrainer } from './local-trainer.ts';
export { withPrivateTuning } from './private/private-tuning.ts';
export { samplerSeedOf } from './served-trainer.ts';
export { type Absence, hasGenerativeReplay, isGenerativeReplayOn } from './steps/absence.ts';
export { exposureOf } from './steps/exposure.ts';
