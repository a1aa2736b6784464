/** For our other packages only: any release may change these. */

export { probeTuning } from './defaults.ts';
export { latestDevice, spareDevices } from './device/remembered-device.ts';
export { amendedGenesis } from './graph/first-weights.ts';
export { factsOf, recipeIn, withFrozenA, withPrivateTuning } from './graph/recipe-facts.ts';
export type { PoolTrainer } from './local-trainer.ts';
export { whitenedParameters } from './private/whitened-adapters.ts';
export type { ProbeOrder, ProbeStatus } from './probe/probe-site.ts';
export { createProfile } from './runtime/profile.ts';
export { type Absence, generativeReplayOf, isGenerativeReplayOn, type ReplayRule } from './steps/absence.ts';
export { exposureOf } from './steps/exposure.ts';
export { rankDevices } from './trials/resolve-device.ts';
export { findCards } from './trials/trial-process.ts';
export { tryStep } from './trials/trial-step.ts';
