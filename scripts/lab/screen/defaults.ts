/** The size of the screening jobs. README.md has what they cost. */

/** The last layers, which get adapters. */
export const adaptedLayers = 4;

/**
 * LoRA's scale α ÷ rank is so many times the recipe's. Four layers need more to learn a skill at the learning rate of
 * thirty. With more, they overfit a language's few paragraphs further than the whole job does.
 */
export const adapterGains = { skill: 4, language: 1 } as const;

/** Tokens of a sample. Above 256, full rows bypass sequence packing, and so the cache. */
export const context = 128;

/**
 * Samples of a step, which fit one pass. With two windows of text a run has half of the whole job's rounds, and then
 * overrates a long run against a high learning rate.
 */
export const batches = { skill: 4, language: 1 } as const;

/** With these, a run takes 30 to 90 rounds. */
export const classShare: number = 24 / 38;
export const examplesPerClass = 14;
export const paragraphShare = 0.5;
