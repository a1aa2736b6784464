/** What the planner chooses from. A new run stores the result, so another value here changes new runs only. */
export * from './presets/fine-tuning.ts';
export * from './presets/init.ts';
export * from './presets/personal.ts';
export * from './presets/pretraining.ts';
export * from './presets/privacy.ts';
export * from './presets/speech.ts';
export * from './presets/supervised.ts';
