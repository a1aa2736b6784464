import { KiB } from '@murmuration/base';

/** Largest difference between a gradient and its central difference, relative to the gradient's own size. */
export const checkTolerance = 2e-2;

/** Largest rank of an adapter; beyond a few hundred it no longer is a small one. */
export const loraRankMax = 1_024;

/** Float weights that never train stay inside the graph up to this many values; larger ones travel as a blob. */
export const inlineWeightsMax = 1_024;

/** What a symbolic dimension counts as where sizes are compared before they are known: a usual batch or context. */
export const nominalSize = 128;

/** Values below this size are held rather than computed again: a kernel's fixed cost would outweigh the memory. */
export const recomputeBytesMin: number = 128 * KiB;

/**
 * A value is computed again in the backward part if that takes at most so many operations per byte it occupies. At
 * 70 operations per nanosecond and core an operation costs as much as a tenth of a byte's traffic; attention's scores
 * take about 34 per byte at 64 channels per head, a transformer's matrix products several hundred.
 */
export const recomputeOperationsMax = 48;

/** Rows of a matrix whose determinant is differentiated: beyond this, float32 loses too much in the recursion. */
export const determinantSizeMax = 8;

/** Elements of the kernel that cuts an image into the blocks of Col2Im. */
export const blockElementsMax = 1_024;

/** To compute a value again, one that is not held yet may be held for it when it is so many times smaller. */
export const recomputeSourceRatio = 16;

/**
 * Output positions per image up to which a convolution is one matrix product over the whole batch. Fastest of 40 runs
 * on two AVX-512 cores, batch 16, 3×3 kernels, gathering and product against onnxruntime's own convolution: 64
 * positions 1.1 : 1.2 ms, 16 positions 1.0 : 1.3 ms, 4 positions 1.0 : 3.8 ms. At 256 positions 2.1 : 1.1 ms alone, but
 * 1.0 : 1.1 ms inside a training graph, where memory is used again while it is in the cache.
 */
export const productOutputsMax = 256;

/** Elements per image that may be gathered at once for a product over the whole batch: 4 MiB of float32. */
export const gatheredElementsMax = 2 ** 20;

/** Bounds on a checkpointed segment that are tried, from a thirty-second of what is held to all of it. */
export const checkpointBoundsTried = 32;

/** Narrow places of a graph that are considered as cuts; the time grows with their square. */
export const checkpointPlacesMax = 512;

/** How much a step along a direction may change the loss, to first order: far above float32's noise. */
export const directionChange = 1e-2;

/** Such a step is at most this share of the parameter's own norm, plus `directionStepMin` where that is zero. */
export const directionStepShare = 2e-2;
export const directionStepMin = 1e-2;

/** So many times longer where the gradient is too small to be seen otherwise. */
export const directionStretch = 16;

/** How much shorter than the longest each step is. */
export const stepDivisors = [1, 8, 64];

/** Rounding of a float32 loss that went through many operators, relative to it. */
export const lossRounding: number = 2 ** -22;

/** A step whose rounding may hide more than this share of the gradient tells nothing. */
export const roundingShareMax = 5e-3;

/**
 * Two sums of a gradient along a line must differ by no more than this share of its norm for the finer one to count.
 */
export const quadratureShareMax = 5e-3;

/**
 * Where the loss's own slope is so near the gradient, as a share of its norm, nothing else is looked at: a quarter of
 * the tolerance, so that no bend of the loss makes up for a wrong gradient.
 */
export const differenceTolerance = 5e-3;

/**
 * A parameter of more values is not moved at random: of a wrong gradient such a direction shows one part in √(2n),
 * which is below the tolerance unless it is wrong by seven times its size.
 */
export const drawnValuesMax = 65_536;

/** Operators behind a parameter that tell its kind: enough to tell a transformer's queries, keys and values apart. */
export const kindDepth = 4;

/** Times that a line's two parts are cut in three where the gradient along it jumps: 54 parts. */
export const panelTriplings = 3;

/** What a symbolic batch of images counts as where the costs of two ways are compared. */
export const nominalBatch = 16;

/**
 * Nodes on the way to a value that is computed again; longer ways are made of things that cost nothing, or too much.
 */
export const recomputeNodesMax = 64;

/**
 * Weights of a resized axis that may be a constant of the graph: 16 MiB of float32, an axis of 2,048 from another such.
 * Beyond it, and where sizes are symbolic, they are computed as the graph runs.
 */
export const interpolationElementsMax: number = 4 * 2 ** 20;

/** Coordinates of an affine grid that may be a constant of the graph: 16 MiB of float32. */
export const gridNumbersMax: number = 4 * 2 ** 20;

/** Times that pixels are repeated up to which their gradient is a mean over blocks. */
export const repetitionsMax = 256;

/** Names that an error lists: what to choose from is many for a large model, and seen from the first. */
export const listedNamesMax = 20;

/**
 * Queries that causal attention looks at together. Whole steps against attention in one piece, on one AMD core (AVX2):
 * 1,024 tokens 0.73 in blocks of 128, 0.70 in blocks of 256; 128 tokens 1.05 in blocks of 32.
 */
export const queryBlock = 128;

/** Rows that are summed as a product with ones, which are a constant of the graph: 4 MiB of float32. */
export const summedRowsMax = 2 ** 20;

/**
 * Neighbouring values of a frozen weight that share a scale, as in GGUF: 16 bits for each block are half a bit a value.
 * Part of the format of runs.
 */
export const blockLength = 32;

/**
 * A weight that 4 bits change by less than this share of its size has no more in its file: Q4_1 becomes 0.5 %
 * different, Q4_0 not at all, what was rounded to 5 bits or more 4 % and up. Of each so many values are tried.
 */
export const unchangedMax = 0.01;
export const sampledValues = 65_536;

/**
 * A frozen weight that is larger as float32 is made, and used, in parts: the output head of SmolLM2-135M has 113 MB.
 */
export const madeBytesMax: number = 32 * 1024 * KiB;

/**
 * The largest weight, which is the output head, gets up to this many parts of at least this size, so that a part stays in the
 * CPU's cache. That halves the time of SmolLM2-135M's head on 20 tokens.
 */
export const cachedParts: { readonly countMax: number; readonly bytesMin: number } = {
  countMax: 48,
  bytesMin: 2 * 1024 * KiB,
};

/**
 * In a large model a part has up to this share of all weights instead, 147 MB at 7 billion: each part adds nodes, and
 * onnxruntime's time to load a graph grows with their square.
 */
export const madeShareMax: number = 1 / 200;

/** On a GPU, a weight up to this size as float32 is made whole. WebGPU holds up to eight parts until it runs its queue. */
export const devicePartBytesMin: number = 2 * 1024 * KiB;

/**
 * Channels that one Hadamard rotation mixes before integer products; a power of two. SmolLM2's gradient differs from that
 * of float32 by 24 % with 2, 13 % with 16 and 32, and 12 % with 64. The cost grows with it.
 */
export const rotationLength = 32;

/** A larger table of a checkpoint is a token embedding, so it is not loaded to test whether it is a constant. */
export const constantValuesMax: number = 2 ** 24;
