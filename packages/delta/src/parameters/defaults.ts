import { MiB } from '@murmuration/base';

/** Own deltas on their way into a block: as many as the heights up to which a run may take one. */
export const sentMax = 16;

/** Validated deltas kept between `validate`, `execute` and `apply`: five of a model of a billion parameters. */
export const cachedBytesMax: number = 96 * MiB;

/**
 * From this cosine on a delta is taken for a copy of another's. Honest peers reach 0.7 where they train a small model on
 * the same text, in their first step; with other texts they hardly have a coordinate in common.
 */
export const copyResemblance = 0.9;
/** A delta is compared with so many others at most: of tiny models the memory above holds tens of thousands. */
export const comparedMax = 512;

/** Executions whose result is kept until `apply`: one per view of a height is usual. */
export const executionsMax = 4;

/** The size of a WebAssembly memory, whose pointers have 32 bits. */
export const memoryBytesMax = 2 ** 32;

/** A delta that is so much shorter than the middle one of its block is next to nothing. */
export const weightlessShare: number = 1 / 16;
/** Of each delta so many values are compared with those of all others, to find what was said before. */
export const comparedValues = 128;
/** Deltas whose first block is known: of some hundred blocks with ten peers. */
export const blobsRemembered = 1_024;

/**
 * A volunteer's delta is clipped to this multiple of the norm of its host's work. Error feedback makes honest deltas
 * longer than a round's work: by up to √(4,096 ÷ k), which is 8 by default.
 */
export const pooledNormMax = 8;
/** The mean of n equal peers is scaled by this power of n, up to n = 4,096 ÷ k. With R124's ½, twice compressed updates overshoot. */
export const poolGainExponent = 0.25;
