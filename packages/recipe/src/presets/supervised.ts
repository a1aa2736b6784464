/** Classifiers and regressions. `private` is for DP-SGD, and `masked` for secure aggregation. */

const supervisedDeltas = { momentsEvery: 4, feedback: 1, ahead: 0 } as const;

/** Error feedback and drift correction already act as momentum. */
const supervisedAdamw = { kind: 'adamw', beta1: 0.5, beta2: 0.99, epsilon: 1e-8 } as const;

export const supervised = {
  // Sites rarely have the same mix of classes, so their gradients differ even at the optimum. Peers therefore exchange a
  // delta after every step or two, correct their client drift, share second moments, and keep their whole residual.
  steps: 1,
  shift: 0.1,
  delta: supervisedDeltas,
  grace: 60,
  adamw: supervisedAdamw,
  // At a constant rate the model keeps swinging between the sites.
  openEnded: { kind: 'cosine', floor: 0.1, floorRound: 600 },
} as const;

/** Without differential privacy, gradients are hardly clipped: a site whose classes the model gets wrong must pull harder. */
export const unclipped = { clip: 100 } as const;

/** Summed gradients have no error feedback to act as momentum. */
const adamw = { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 } as const;

export const imagePresets = {
  usual: { name: 'image classifier', batch: 64, learningRate: 3e-3, k: 512, bits: 2 },
  private: { accumulate: 4, learningRate: 6e-3, rounds: 200 },
  masked: {
    steps: 4,
    learningRate: 4e-3,
    openEnded: { kind: 'cosine', floor: 0.03, floorRound: 240 },
    adamw,
  },
  maskedPrivate: { learningRate: 0.02, adamw },
} as const;

export const onnxPresets = {
  usual: { batch: 32, steps: 2, learningRate: 2e-4, k: 256, bits: 2 },
  private: { batch: 16, accumulate: 16, steps: 1, learningRate: 1e-3 },
} as const;

export const encoderPresets = {
  usual: { batch: 32, learningRate: 1e-3, k: 1_024, bits: 4 },
  private: { batch: 8, accumulate: 8, learningRate: 2e-3 },
} as const;

export const encoderDefaults = {
  train: { kind: 'lora', rank: 8 },
  /** The name of the text column in a run that is created without data. */
  column: 'text',
  context: 256,
  /** With differential privacy every row is computed at full length. */
  privateContext: 128,
  /** For pretrained weights themselves: the largest rate that Devlin et al. (2019) recommend for BERT. */
  fullLearningRate: 5e-5,
} as const;

/** Small micro-batches: the activations of one image take about 100 MB in a vision transformer. */
export const imageEncoderPresets = {
  lora: { usual: { ...encoderPresets.usual, batch: 8, accumulate: 4 }, private: encoderPresets.private },
  weights: { usual: { ...onnxPresets.usual, batch: 8, accumulate: 4 }, private: encoderPresets.private },
} as const;

/** A site lowers the learning rate by itself, since fine-tuning begins anew with each new site. */
const fromProbe = {
  k: 1_024,
  bits: 4,
  warmupRounds: 0,
  openEnded: { kind: 'constant' },
  rules: { 'schedule.warmupSteps': 8 },
} as const;

/** Fine-tuning from a head of class sums: of texts with LoRA, and of images the output layer alone. */
export const probePresets = {
  texts: { ...fromProbe, batch: 16, learningRate: 1.5e-3 },
  images: { ...fromProbe, batch: 16, learningRate: 1e-3 },
} as const;

/** Features of images have no bound. Their norm is taken to be at most so many times the root of their width. */
export const imageFeatureScaleMax = 4;

export const tablePresets = {
  usual: { batch: 128, learningRate: 1e-2, weightDecay: 0.3, k: 1_024, bits: 4 },
  // The intercept must arrive within 100 steps.
  private: {
    accumulate: 2,
    learningRate: 0.06,
    warmupRounds: 2,
    weightDecay: 0.1,
    // Between exchanges, a site with another prevalence grows its own second moments, and loses weight.
    delta: { ...supervisedDeltas, momentsEvery: 2 },
  },
} as const;

/**
 * A validation split of some dozen patients is too noisy to time the end. So weight decay regularizes, the less the more rows
 * all sites have, and the learning rate falls to nearly 0, which averages the noise of the last steps.
 */
export const regularizedTable = {
  steps: 4,
  warmupRounds: 2,
  decaySamples: 1_000,
  openEnded: { kind: 'cosine', floor: 0.01, floorRound: 120, restarts: true },
} as const;

/**
 * AdamW's decay acts as an L2 penalty of weightDecay · (√v + ε), where √v is mostly the noise of a batch. That falls with rare
 * events and with every masked site. A large ε is a floor, under which the MLP decays to 0 unless the data support it.
 * Numbers and several classes keep a small ε: where they can be predicted almost exactly, the floor underfits.
 */
export const tableOptimizers = {
  risk: { learningRate: 0.05, weightDecay: 0.35, adamw: { ...supervisedAdamw, epsilon: 0.02 } },
  piecewise: { learningRate: 0.025, weightDecay: 1.2 },
} as const;
