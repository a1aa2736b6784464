import { KiB, MiB, minute, second } from '@murmuration/base';

/** Of what the child wrote to its error stream, this much goes into `engine-died`. */
export const errorTailBytes: number = 4 * KiB;

/** Progress events reach the parent at most this often: a terminal redraws about four times a second. */
export const progressMs = 250;

/** A step that has taken so long reports how far it is. */
export const longStepMs: number = 5 * second;

/**
 * Half of the room for young JavaScript objects. Making the graph of a step leaves many; with Node's 16 MiB the process
 * stays 50 MB larger for good, and 4 MiB take no more time.
 */
export const youngObjectsMiB = 4;

/** The formats are tested up to this size. */
export const trainedParametersMax = 100e9;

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

/**
 * Rows of the square matrices that a device is tried with: many where its speed decides, few where it only must start,
 * and more to tell two GPUs apart. Then their products per run, and runs after the first.
 */
export const trialSizes = { speed: 512, start: 64, adapter: 1_024, slow: 128 } as const;
export const trialProducts = 8;
export const trialRuns = 3;

/** A device that needs this long for a run at the size `slow` gets no larger one. SwiftShader takes 30 s of CPU time at `speed`. */
export const slowRunMs = 50;

/** DirectML's adapters that are tried: a laptop has two, and virtual displays add some. */
export const adaptersMax = 4;

/** The test model of `murmur doctor`. Even a software driver takes its steps in seconds. */
export const trialModel = { width: 128, vocabulary: 512, context: 64 } as const;

/** A device that has not answered after this long does not work: shaders and drivers load in seconds. */
export const trialTimeoutMs: number = 60 * second;

/** Drivers list their GPUs in a fraction of a second, or in two if a laptop's card is asleep. A user waits for it. */
export const cardsTimeoutMs: number = 4 * second;

/** With the run's own graph, it also gets so many times what the CPU has taken for that graph. */
export const trialSlownessMax = 4;

/** In training, a call gets so many times its deadline in the trial: texts are longer, and other programs share the GPU. */
export const trainingSlownessMax = 5;

/** `auto` takes a device whose products of matrices, and then its steps, are so many times as fast as the CPU's. */
export const deviceSpeedMin = 1.5;

/**
 * A device's gradient of one micro-batch may differ by so much of its norm from the CPU's. Rounding leaves 10⁻⁵ where
 * matrices are multiplied in float32 and 10⁻² in reduced precision; a wrong kernel leaves much more.
 */
export const deviceErrorMax = 0.02;

/** Frozen weights take so much more on a GPU than in their blob: its buffers come in few sizes, and scales are float32. */
export const deviceWeightsFactor = 1.5;

/** Steps on a device whose gradients are compared before it is trusted. */
export const comparedSteps = 3;

/** Steps that are timed on a device and on the CPU. */
export const timedSteps = 2;

/** Tokens of a random text in those steps, however large the batch is: attention needs a few. */
export const trialTokensMin = 16;

/** `auto` measures again after this long: drivers change, and a GPU may have been busy. */
export const deviceChoiceMs: number = 7 * 24 * 60 * minute;

/** Authors whose second moments go into a mean. */
export const momentAuthorsMax = 256;

/**
 * Share of the machine's memory that a step's values may take between its forward and its backward part before the
 * cheap ones are computed again: 512 MiB of 16 GiB, which several peers on one machine can afford.
 */
export const heldShareMax: number = 1 / 32;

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

/** The activations of a private peer's frozen lower layers take at most this share of the machine's memory, and so many bytes. */
export const activationCache = { share: 1 / 8, bytesMax: 2_048 * MiB } as const;

/**
 * Of a frozen A. `ridge` is a multiple of the median second moment, and `inputsMax` bounds a cubic cost. Every so many-th pass
 * measures the Fisher information of the Bs, whose trace is then set for each predicted token, at a LoRA scale of 1.
 */
export const whitening = {
  context: 256,
  ridge: 0.5,
  inputsMax: 2_048,
  measuredEvery: 6,
  fisherTrace: 7_000,
} as const;

/**
 * A private step of a packed model has slices of at most `sliceRows` full rows, between which the engine serves calls. A row's time
 * follows from the median of the last `timings` passes over `referenceTokens`, with a margin for errors of `cost`.
 */
export const pacing = { sliceRows: 8, referenceTokens: 64, timings: 3, margin: 1.1 } as const;

/**
 * A trainer answers after so long at the latest: what it has not given back is lost when it dies. Where no step has been
 * made by then, the next order gets twice the time, up to `orderSecondsMax`.
 */
export const orderSeconds = 600;
export const orderSecondsMax = 86_400;

/** A trainer that stops again and again is started after 1, 2, 4 … seconds, and then this often. */
export const restartSecondsMax = 300;

/** An evaluation holds a trainer so long at a time. Then a training order has its turn. */
export const evaluationTurnMs = 60_000;

/** After so many failures of a trainer at the same outputs the CPU computes them: each may cost a restart. */
export const evaluationFailuresMax = 3;

/** Samples that a trainer is given with one order: it gets more orders instead. */
export const givenBytesMax: number = 256 * MiB;

/** Rows of KL regularization are padded to a multiple of this, since a trainer traces or compiles its model for each width. */
export const klColumnsMultiple = 32;

/** Samples of a lot in one order to a trainer: the engine serves no calls while it reads them. */
export const clippedSamplesMax = 256;

/** Rounding makes a sum of clipped gradients longer than the sum of their norms by far less. */
export const clippingMargin = 1.001;

/**
 * Tokens of one packed pass, unless a single sample has more. Attention's cost grows with their square, while each pass
 * reads all weights once.
 */
export const passTokensMax = 256;

/** Tokens of an encoder's pass, padding included: smaller groups have less padding, but each reads all weights. */
export const encoderPassTokensMax = 512;

/**
 * A long row of which this share is learned runs through the run's own graph: there attention skips masked blocks, which
 * saves about a quarter of the time at 1,024 tokens.
 */
export const fullRowShare = 0.8;

/** Share of the machine's memory for integer products, which take 2 bytes per frozen weight: 1 billion weights in 16 GB. */
export const integerShareMax: number = 1 / 8;

/**
 * A model with more frozen weights trains with activation checkpointing and without integer products, on any machine. At
 * 7 billion the integer copies would take 14 GB, and the activations of 256 tokens 2 GB. Its training and validation
 * graphs also free their memory after each pass.
 */
export const largeFrozenValues = 2e9;

/** A smaller weight stays inside its graph, where shape inference can read it. */
export const externalBytesMin: number = 4 * KiB;

/** What fine-tuning took on one core of an AMD EPYC (Zen 3, AVX2); `estimateTraining` is made of it. */
export const cost = {
  /** Per token and weight, forward and backward. */
  integerSeconds: 4e-11,
  floatSeconds: 6.5e-11,
  /** Per pair of tokens in a pass and per channel: a weight, divided by the model's width. */
  attentionSeconds: 2.6e-11,
  /** A pass reads all weights, which takes as long as so many tokens. */
  passTokens: 16,
  /** Node, onnxruntime and the graphs. */
  processBytes: 200e6,
  /** Per frozen weight: 8 bits and its block's scale. */
  frozenBytes: 1.0625,
  /** Per token and channel, and per token and word of the vocabulary. */
  activationBytes: 5,
  checkpointedBytes: 1,
  logitBytes: 12,
} as const;

/** The sparse mean of n deltas divides each value by √n to n. */
export const dilution = { power: 0.75, contributorsMax: 3 } as const;

/** With more contributors than these, `schedule.peerScaling` raises the learning rate no further. */
export const scaledPeersMax = 10;

/** With less of its change, a newcomer after many absent peers would teach too little. */
export const interpolationShareMin = 0.5;

/** Compression and the mean with a friend's delta halve the steps made without a quorum. An interpolated delta makes up for that. */
export const staleDelta = { roundsMin: 4, gain: 2 } as const;

/** Rows of a step for generative replay: half of the batch, or so many. */
export const spareRowsMin = 6;

/** Rows that a probe reads at once. Texts are then grouped by length. */
export const probeBatches = { texts: 256, images: 4 } as const;

/**
 * The noise multiplier of class sums without differential privacy; ε = 8 needs 0.66. At 0.2 the head gains one to four points,
 * but `bench leaks` finds up to 6 % of the codes, and membership with an AUC of 0.96.
 */
export const plainSumsNoise = 0.6;

/** Calibration curves that share one budget. A private site sends one for each head that it sees, as others join. */
export const privateCurvesMax = 3;

/** Earlier sums stay, since a roll-back may return to a model that has them. */
export const probeDrawsMax = 4;

/** How often the sites validate, by what trains, and the share of the learning rate at the end. */
export const probeTuning = {
  encoderChecks: { epochs: 0.5, stepsMin: 8 },
  layerChecks: { epochs: 1, stepsMin: 24 },
  rateFloor: 0.1,
} as const;

/** How often the folder of attached jobs is listed. */
export const jobPollMs = 100;

/** Without a quorum a job's progress is taken so often, so that a kill loses no more. */
export const jobChangeMaxMs: number = 10 * minute;
