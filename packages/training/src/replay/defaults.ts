/** Texts that are drawn together, their length, and how each part is sampled. */
export const drawing = {
  lines: 16,
  tokensMax: 256,
  medianLengthsMax: 2,
  text: { temperature: 1, topP: 1 },
  cue: { temperature: 0.6, topP: 1 },
  /** A cue that was drawn n times is (1 + n) to this power less likely. */
  cuePenalty: 1.5,
  /** Below this share of the best cue's probability a token gets the highest penalty, or a large buffer would fill with noise. */
  cueMinP: 0.01,
  /** Added to its logit until the prompt contains it. */
  cueBias: 4,
  prompt: { temperature: 0.7, topP: 1 },
  answer: { temperature: 0, topP: 1 },
} as const;

/** The share of the training time for drawing: a peer's first samples, and the later ones. */
export const drawingTime = {
  first: { share: 0.25, savedSecondsMax: 25 },
  later: { share: 0.12, savedSecondsMax: 3 },
} as const;

/** Peers that are replayed, draws for each, and how many of those may be ahead of their use. */
export const drawnMax = { peers: 64, samples: 2_048, unused: 16 } as const;

/** A later teacher has forgotten some, so it adds nothing to so many conversations, or texts without a tag. */
export const enoughSamples = 96;

/** Six rounds of LoRA on SmolLM2-135M. */
export const recentRoundsMax = { count: 8, bytes: 64e6 } as const;

/** A text without a tag is replayed if it is less likely than this quantile of so many own samples. Skipping it costs part of a turn. */
export const novelty = {
  quantile: 0.95,
  samples: 128,
  skippedCost: 0.2,
  smoothing: 16,
  slots: 2 ** 18,
  tokensMax: 1e6,
} as const;

/** One in so many replayed samples has its tag, which keeps it alive for peers that come later. */
export const retaggedEvery = 3;
