import { MiB } from '@murmuration/base';

/** Tokens of a prompt that are read in one go: others in this process wait so long. */
export const readAtOnceMax = 128;

/** The KV cache grows by so many tokens, and starts with room for half as many behind a prompt. */
export const spareTokens = 128;

/** Texts in one forward pass. More would hardly lower the time per token. */
export const batchTextsMax = 32;

/** Their KV cache, unless one text needs more: 32 texts of 640 tokens for SmolLM2-135M. */
export const batchBytesMax: number = 1_024 * MiB;

/** Of one call. */
export const promptsMax = 64;

/** Texts at which writing ends, and their characters. */
export const stopsMax = 16;
export const stopCharactersMax = 1_024;

/** Peak memory of loading a model for generation, as a multiple of its weights. */
export const writerMemoryFactor = 5;

/** A window's first segment begins within a second, as in OpenAI's decoder. In steps of 20 ms. */
export const firstTimestampMax = 50;

/** A transcript loops if it ends in so many copies of some tokens, which together are at least so many. */
export const loopRepeatsMin = 5;
export const loopTokensMin = 32;
