/**
 * Sets that models of text are measured on: texts, questions with choices, and prompts with patterns that must or must
 * not appear in what the model writes. Nothing in a set is run.
 *
 * @example
 * const set = await readSet('arc.jsonl');
 * const passes = measureSet(model, set);
 * for (let pass = await passes.next(); ; pass = await passes.next()) if (pass.done) return pass.value;
 */
export { bitsPerByteMax, setBytesMax } from './defaults.ts';
export type { EvaluationSet, PromptItem, SetKind } from './evaluation-set.ts';
export { keepsTo, measureSet, millionths, type SetResult } from './measure-set.ts';
export type { MeasuredModel } from './measured-model.ts';
export { readSet } from './read-set.ts';
export { decodeSet, encodeSet } from './set-file.ts';
export { shippedNames, shippedSet } from './shipped/shipped-sets.ts';
export { surprise } from './surprise.ts';
