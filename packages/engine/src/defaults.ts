import { GiB, KiB, MiB, minute, second } from '@murmuration/base';

/** Progress events reach the parent at most this often: a terminal redraws about four times a second. */
export const progressMs = 250;

/**
 * Half of the room for young JavaScript objects. Making the graph of a step leaves many; with Node's 16 MiB the process
 * stays 50 MB larger for good, and 4 MiB take no more time.
 */
export const youngObjectsMiB = 4;

/** Calls that wait for an answer. A peer makes a handful at a time; more is a defect in the caller. */
export const callsMax = 1_024;

/** A child that has not ended this long after `close` is killed: writing 2 GB at 100 MB/s. */
export const closeTimeoutMs: number = 20 * second;

/** Of what the child wrote to its error stream, this much goes into `engine-died`. */
export const errorTailBytes: number = 4 * KiB;

/** `settle` writes a checkpoint at most this often. */
export const checkpointIntervalMs: number = 5 * second;

/** Inner steps over which a fresh optimizer reaches the round's learning rate: its moments are noise until then. */
export const freshOptimizerSteps = 10;

/**
 * From this many values on, threads share the work on one matrix of Muon. Below, they wait for each other more than
 * they work: 24 matrices of a model with 0.9 M parameters take 19 ms by one thread, 86 ms by two.
 */
export const threadedMatrixMin = 262_144;

/** Steps that the mean loss is taken over, and how many times its lowest level it rises to before that is told. */
export const lossMeanSteps = 50;
export const risenLossMin = 10;
/** Steps in a row that are not finite before the peer gives up what it has trained since its last delta. */
export const skippedStepsMax = 3;

/** Trouble of one kind is told again after this long, unless its count doubles before. */
export const sameTroubleMs: number = 10 * minute;

/**
 * Share of its learning rate that an engine goes on with then, at least `rateShareMin` of the run's. It doubles in 100
 * finite steps.
 */
export const loweredRate: number = 1 / 4;
export const rateShareMin: number = 2 ** -20;
export const rateRise: number = 2 ** (1 / 100);

/** Snapshot files kept in the engine's folder; the newest block divisible by the run's interval and the one before. */
export const snapshotsKept = 2;

/** Windows per slice of an evaluation are those of a training batch, but at most so many. */
export const evaluationBatchMax = 16;

/**
 * A run's evaluation sets take thousands of short passes. So many are made between two inner steps as take about one step of
 * a small model: training goes on at half its speed meanwhile.
 */
export const evaluationSliceMs = 50;

/** Longest continuation of one `generate`. */
export const generateBytesMax: number = 64 * KiB;

/** Facts of a checkpoint beside its arrays: a dozen own deltas that are not final, of up to 37 MB (k = 1,024) each. */
export const checkpointFactsBytesMax: number = GiB;

/** Bytes per call where a checkpoint is read or hashed: Node's functions for that take less than 2 GiB at once. */
export const pieceBytesMax: number = 256 * MiB;

/** An engine's own checkpoint is checked in such pieces: as fast as in one, and next to no memory. */
export const checkedPieceBytes: number = 8 * MiB;

/**
 * An inspection of a file ends after this long. To check each weight by itself takes two to four forward passes, many
 * more at kinks: about 670 for the 272 weights of a transformer with 30 layers.
 */
export const inspectionTimeoutMs: number = 30 * 60 * second;

/** Steps that an inspection times, after a first one; no other one begins after so long. */
export const inspectionSteps = 3;
export const inspectionStepsMs: number = 2 * second;

/** However little time there is for gradients: two runs compare all of them at once. */
export const inspectionRunsMin = 2;

/** An inspection tells its progress at most this often. */
export const inspectionProgressMs = 100;

/**
 * Rows of the square matrices that a device is tried with: many where its speed decides, few where it only must start.
 * Then their products per run, and runs after the first.
 */
export const trialSizes = { speed: 512, start: 64 } as const;
export const trialProducts = 8;
export const trialRuns = 3;

/** A device that has not answered after this long does not work: shaders and drivers load in seconds. */
export const trialTimeoutMs: number = 60 * second;

/** `auto` takes a device whose products of matrices are so many times as fast as the CPU's. */
export const deviceSpeedMin = 1.5;

/**
 * A device's gradient of one micro-batch may differ by so much of its norm from the CPU's. Rounding leaves 10⁻⁵ where
 * matrices are multiplied in float32 and 10⁻² in reduced precision; a wrong kernel leaves much more.
 */
export const deviceErrorMax = 0.02;

/** Steps on a device whose gradients are compared before it is trusted. */
export const comparedSteps = 3;

/**
 * Share of the machine's memory, or of its container's limit, that an engine may hold: beyond it the system would end
 * some process, perhaps another.
 */
export const memoryShareMax = 0.9;

/** Authors whose second moments go into a mean. */
export const momentAuthorsMax = 256;

/**
 * Share of the machine's memory that a step's values may take between its forward and its backward part before the
 * cheap ones are computed again: 512 MiB of 16 GiB, which several peers on one machine can afford.
 */
export const heldShareMax: number = 1 / 32;

/** Of text, so much is read to take the first samples of a model that is inspected. */
export const inspectedTextBytesMax: number = 4 * MiB;

/**
 * A peer with a privacy budget plans for so many passes over its data at most: then the budget is used up. A run may go on
 * for years, and noise that lasts for years leaves nothing to learn in any round.
 */
export const plannedPassesMax = 50;

/**
 * Units are clipped to this share of the run's `clipNorm`, and their sum is scaled up again. So nearly every gradient is as
 * long as noise allows, whatever its length was (Bu et al. 2022, "Automatic Clipping"). Clipped to the whole norm, adapters
 * learned next to nothing: their gradients are short.
 */
export const unitNormShare = 0.01;

/** Of the micro-batches that a peer trains on, as many again show what others' deltas do to its loss: some 3 % of the time. */
export const scoringShare: number = 1 / 32;
/** More make an effect hardly clearer: what a delta would do by chance stays the same. */
export const scoringBatchesMax = 32;
/** A delta that is so much shorter than the middle one of its block is next to nothing. */
export const weightlessShare: number = 1 / 16;
/** Of each delta so many values are compared with those of all others, to find what was said before. */
export const comparedValues = 128;
/** Deltas whose first block is known: of some hundred blocks with ten peers. */
export const blobsRemembered = 1_024;

/**
 * A trainer answers after so long at the latest: what it has not given back is lost when it dies. Where no step has been
 * made by then, the next order gets twice the time, up to `orderSecondsMax`.
 */
export const orderSeconds = 600;
export const orderSecondsMax = 86_400;

/** A trainer that stops again and again is started after 1, 2, 4 … seconds, and then this often. */
export const restartSecondsMax = 300;

/** θ is taken from a trainer in pieces of so many values. */
export const exchangedValues: number = 2 ** 20;

/** Samples that a trainer is given with one order: it gets more orders instead. */
export const givenBytesMax: number = 256 * MiB;

/** Samples of a lot in one order to a trainer: the engine serves no calls while it reads them. */
export const clippedSamplesMax = 256;

/** Rounding makes a sum of clipped gradients longer than the sum of their norms by far less. */
export const clippingMargin = 1.001;

/** A trainer may take so long to keep what it needs when an engine closes. */
export const trainerCloseMs: number = 3 * minute;

/**
 * Tokens of one packed pass, unless a single sample has more. Attention's cost grows with their square, while each pass
 * reads all weights once.
 */
export const passTokensMax = 256;

/**
 * A long row of which this share is learned runs through the run's own graph: there attention skips masked blocks, which
 * saves about a quarter of the time at 1,024 tokens.
 */
export const fullRowShare = 0.8;

/** Share of the machine's memory for integer products, which take 2 bytes per frozen weight: 1 billion weights in 16 GB. */
export const integerShareMax: number = 1 / 8;

/** What fine-tuning took on one core of an AMD EPYC (Zen 3, AVX2); `estimateTraining` is made of it. */
export const cost = {
  /** Per token and weight, forward and backward. */
  integerSeconds: 4e-11,
  floatSeconds: 6.5e-11,
  /** Per pair of tokens in a pass and per channel: a weight, divided by the model's width. */
  attentionSeconds: 2.6e-11,
  /** Node, onnxruntime and the graphs. */
  processBytes: 200e6,
  /** Per frozen weight: 8 bits and its block's scale. */
  frozenBytes: 1.0625,
  /** Per trainable parameter: ten float32 vectors. */
  trainedBytes: 40,
  /** Per token and channel, and per token and word of the vocabulary. */
  activationBytes: 5,
  logitBytes: 12,
} as const;
