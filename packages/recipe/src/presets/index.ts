/** What the planner chooses from. A new run stores the result, so another value here changes new runs only. */
export * from './fine-tuning.ts';
export * from './init.ts';
export * from './pretraining.ts';
export * from './privacy.ts';
export * from './supervised.ts';
