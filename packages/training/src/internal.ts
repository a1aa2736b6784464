/** For our other packages only: any release may change these. */

export { amendedGenesis } from './graph/first-weights.ts';
export type { PoolTrainer } from './local-trainer.ts';
