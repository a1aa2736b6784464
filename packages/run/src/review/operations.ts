export { offeredModels } from './offered-models.ts';
export { reviewStart } from './review-start.ts';
export { savedForm, saveWithdrawals, startWith } from './start-form.ts';
export { unknownSpeakers } from './unknown-speakers.ts';
