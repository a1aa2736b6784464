import { KiB } from '@murmuration/base';

/** Values per chunk; part of the wire format (version 1). SparseLoCo's and templar's chunk is 64 × 64 as well. */
export const chunkLength = 4_096;

/** Values per shard: 256 chunks, 4 MiB as float32. The unit of work and of memory; not part of the wire format. */
export const shardLength: number = 2 ** 20;

/** The largest k before run format 9, and the largest that a reader accepts without `kMax`. */
export const chunkCountMax = 1_024;

/** Bits of a sent value: its sign, and the number of its level in the rest. */
export type ValueBits = 1 | 2 | 4 | 8;

/** Bits that a value may have on the wire. */
export const valueBits: readonly ValueBits[] = [1, 2, 4, 8];

/** Coordinates that one aggregation pass holds in accumulators: 2 × 8 bytes each stay inside a second-level cache. */
export const aggregationWindow: number = 4 * KiB;

/** Coordinates of all inputs that are copied at once: so many that the calls cost nothing beside the values. */
export const aggregationSpan: number = 256 * KiB;

/** Share of all weight that a rule against liars expects to lie, where the run does not say. */
export const liarsUsual = 0.25;

/**
 * So many times as long as the longest of those that are honest for sure a delta may be before the mean. Of six peers
 * with a language each the longest has 1.4. Cutting it to 1.2 costs 0.5 % of the loss, and two liars that push one way
 * 1.6 %; with 1.5 it is 0.2 and 2.6 %.
 */
export const honestLengths = 1.2;

/** Voices in a bucket: what its authors use (Karimireddy, He & Jaggi 2022). */
export const bucketSize = 2;

/** Means until a geometric median or a clipped middle stands still, nearly. */
export const medianIterations = 16;

/** Values of a delta that are compared to tell whether another is a copy of it. */
export const resemblanceSample = 4_096;

/**
 * Part of the protocol (R129). A peer's running mean counts up to so many standard deviations from the median of all,
 * and its standard deviation up to so many times the median.
 */
export const statisticsDeviationsMax = 3;

/** The least variance that these limits assume: a feature may be constant at most peers, and vary at one. */
export const statisticsVarianceMin = 1;
