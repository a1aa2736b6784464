import { MiB, second } from '@murmuration/base';

/** A hundred times GitHub's longest template. */
export const ignoreFileBytesMax: number = 1 * MiB;

/** For one path and a regular expression among Obsidian's filters, which may backtrack without end. */
export const filterTimeoutMs: number = 5 * second;

/** Patterns that the braces of one may stand for. */
export const alternativesMax = 256;

/** A review reads files of this size in all: a few seconds. */
export const surveyedBytesMax: number = 16 * MiB;

/** Globs are told apart by so many characters. It bounds a recursion. */
export const outlineLengthMax = 1_024;

/** Patterns without a match that get a warning each. */
export const idlePatternsShown = 10;

/** By which the files of one excluded folder are recognized elsewhere: those of its first thousand. */
export const leftOutMarksMax = 3_000;
