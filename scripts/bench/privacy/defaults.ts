/** The model that everybody has before: that of the demo, taught public text. */
export const base = { batch: 16, k: 1_024, bits: 8 } as const;

/**
 * How peers teach it their records, by adapters beside its weights. A step's noise is the same however many records the
 * step has, and falls on every parameter: so steps are large, and adapters small.
 */
export const lesson = {
  rank: 1,
  /** Tokens of a sample: most records are no longer than twice that. */
  context: 64,
  batch: 32,
  /** Micro-batches of a step. */
  accumulate: 8,
  steps: 1,
  k: 1_024,
  learningRate: 2e-2,
} as const;

export const sizes = {
  full: { peers: 3, records: 20_000, rounds: 30, baseRounds: 80 },
  quick: { peers: 2, records: 5_000, rounds: 1, baseRounds: 1 },
} as const;

/** Records that nobody trains on, for the loss. */
export const measuredRecords = 300;
/** The chance that a promise fails; less than one in the records of a peer. */
export const delta = 1e-5;
export const epsilons = [2, 8] as const;

/** Peers and the records of each, to see what more of both are worth. */
export const growth = [
  { peers: 1, records: 5_000 },
  { peers: 1, records: 20_000 },
  { peers: 3, records: 20_000 },
] as const;

/** One-run auditing. */
export const audit = {
  canaries: 49_152,
  /** So many canaries can prove a little more than this ε; each further unit of ε takes 2.7 times as many. */
  epsilonMax: 8,
  /** The default of `--privacy`. The bound weakens with δ times the canaries: at 1e-5 it cannot reach 8. */
  delta: 1e-6,
  significance: 0.05,
  /**
   * Shares of the canaries that are guessed to be in the data. Few guesses prove most under noise, and many without; 45 %
   * are trained on, since a tenth of the included ones is held out.
   */
  guessShares: [0.02, 0.4],
  rounds: 4,
  steps: 5,
  accumulate: 4,
  /** A lot as a share of all canaries: a sampling rate of 0.28, at which 20 steps draw nearly every unit. */
  lotShare: 1 / 8,
} as const;

/** The audit of a language model. Its few canaries can prove an ε of 2.9 at most, so it tests a stronger guarantee. */
export const languageAudit = {
  epsilon: 2,
  canaries: 400,
  guessShares: [0.1, 0.25],
  /** The fewest layers that get the recipe, wide enough for 8-bit weights. */
  shape: { layers: 12, width: 128, weightMax: 0.08 },
  context: 32,
  rounds: 4,
  /** Units of the lot whose sensitivity is measured. */
  neighbours: 64,
} as const;
