import { MiB } from '@murmuration/base';

/** Of a run's set: every member fetches it, and measures all of it again and again. */
export const setBytesMax: number = MiB;

/** Of text that is read from people's files. */
export const textBytesMax: number = 64 * MiB;

/** One for each letter. */
export const choicesMax = 26;

/** A continuation ends with the token that reaches so many, unless its prompt says otherwise. */
export const continuationBytes = 64;
export const continuationBytesMax = 1_024;

export const patternsMax = 64;
/** Longer ones can become a program of thousands of steps for each letter. */
export const patternLettersMax = 200;

/** Above a table people write titles. */
export const headerRowMax = 10;

/** A result in millionths, where a model says that a text is next to impossible, or nothing that is a number. */
export const bitsPerByteMax = 1_000;
