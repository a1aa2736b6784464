import { MiB } from '@murmuration/base';

/** Largest file of a tokenizer: 256,000 tokens with their merges take 34 MB. */
export const tokenizerBytesMax: number = 64 * MiB;

/** Words whose tokens are remembered: a power of 2. More do not fit a processor's cache, and find little more. */
export const cachedWordsMax = 0x1_0000;

/** Longest word that is remembered, in UTF-16 units: longer ones hardly come twice. */
export const cachedWordUnitsMax = 64;

/** Units of all words that are remembered, and their tokens. */
export const cachedUnitsMax: number = 16 * cachedWordsMax;
export const cachedTokensMax: number = 8 * cachedWordsMax;

/**
 * Bits that say which characters some token has side by side: 256 KiB, which stay in a processor's cache. The pairs of
 * 250,000 tokens take one bit in fifty.
 */
export const jointBits: number = 2 ** 21;

/** From so many symbols on, a word's pairs are kept in a heap. */
export const longWordSymbols = 96;

/** Steps that a template of conversations may take: one of 1,000 turns takes some 50,000. */
export const renderStepsMax = 2_000_000;

/** Characters that a template may write, or hold in one value. */
export const renderedCharactersMax: number = 16 * MiB;

/** Exchanges of a long conversation whose answers are searched together; each group also renders two neighbours. */
export const exchangesAtOnce = 8;
