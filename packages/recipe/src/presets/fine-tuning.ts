/** What fine-tuning chooses from. The benchmark `knowledge` checks these together. */
import { MiB, minute } from '@murmuration/base';

/** LoRA on all matrices; beyond so many tokens of data with the larger rank. */
export const rank = { usual: 8, large: 16, largeFromTokens: 2_000_000 } as const;

/**
 * Friends' conversations are not known yet and may be longer, so the context has room: a short one costs no more in a
 * long context. Plain text fills each sample, so little of it is cut into short ones.
 */
export const context = {
  conversationsMin: 512,
  conversationsMax: 4_096,
  room: 2,
  textMin: 64,
  textMax: 512,
} as const;

/** A step has about so many tokens, in at most so many samples. */
export const step = { tokens: 1_024, samplesMax: 8 } as const;

/**
 * A long job has several steps in a round, which share one delta and one replay. Averaging and compression shorten such a
 * delta, so each further step adds `outerGain` to the outer learning rate. That was measured for LoRA among trusted peers. Other
 * runs keep more rounds in an epoch, as do passages, whose facts compete for the same weights.
 */
export const round = { perEpochMin: 8, cautiousPerEpochMin: 32, stepsMax: 4, outerGain: 0.1 } as const;

/** Four times the usual alpha ÷ rank: B begins at zero, and so has an effect after fewer steps. */
export const loraScale = 8;

/**
 * The scales were tuned on SmolLM2, whose weights have about this root mean square. Granite's are a tenth as large, so that the same
 * adapter changes them ten times as much. The scale therefore falls with the weights, to a share at least.
 */
export const tunedWeights = { rms: 0.16, shareMin: 1 / 16 } as const;

/**
 * Of adapters on a model of this width; a wider one gets less in proportion. The rate is high, for a run of some dozen steps:
 * beyond so many steps in an epoch it falls with their fourth root, to a share at least. All weights get a share of it.
 * A new part has no alpha, and gets that factor in its rate instead; one that was trained with its trunk gets a share.
 */
export const learningRate = {
  adapters: 2e-3,
  width: 576,
  epochSteps: 8,
  shareMin: 1 / 8,
  shareOfAllWeights: 1 / 20,
  shareOfParts: loraScale,
  shareOfTrainedParts: 1 / 2,
} as const;

/**
 * With DP-SGD. The scale, alpha ÷ rank, is so high that A stays nearly as it began, as in FFA-LoRA (Sun et al. 2024): noise in
 * both matrices would multiply. For the same work, few large lots leave less noise than many small ones.
 */
export const privateAdapters = {
  layersMin: 12,
  fromDepth: 2 / 3,
  rank: 32,
  scale: 64,
  rate: 1.4e-4,
  lot: { batch: 8, accumulate: 24 },
  rounds: 32,
} as const;

/**
 * Replaces those for a model that the founder can run: up to `weightsMax` weights. A is whitened and frozen, and B adapts the MLPs'
 * output projections at these shares of the depth. Deltas are dense, since compression would drop signal and noise alike.
 * Noise causes nearly all damage, which grows with the square of the rate. Momentum overshoots in so few steps.
 */
export const whitenedAdapters = {
  weightsMax: 1e9,
  depths: [0.54, 0.87],
  rank: 128,
  rate: 8e-5,
  beta1: 0.3,
  lot: { batch: 8, accumulate: 48 },
  rounds: 40,
  decayShare: 0.25,
  deltas: { k: 4_096, bits: 4 },
  rules: { 'schedule.warmupSteps': 3, 'schedule.peerScaling': 0.5, 'replay.samples': 6 },
} as const;

/** The home screen advises against privacy for fewer. */
export const privateExamplesMin = 500;

/** scripts/bench/confidential/README.md has the method of these figures. */
export const fewPrivacyUnits: { readonly below: number; readonly warning: string } = {
  below: 1_000,
  warning:
    'With fewer than 1,000 privacy units, differential privacy teaches a language model little, and its noise still damages general abilities. ' +
    'In a simulation of three peers at ε = 8, a task reached 14 % accuracy with 300 records each, 46 % with 1,000, ' +
    'and 61 % with 2,000. A real run stayed ten points below the simulation.',
};

/** A delta of this size crosses a home uplink in a second. A value in it takes about so many bits with its index. */
export const delta = { bytes: MiB, bitsPerValue: 5, kMin: 64, kMax: 1_024 } as const;

/** A round waits for a slow peer so many times as long as it takes here, or a private round on one thread, within these limits. */
export const grace = { slowdown: 10, privateSlowdown: 2, minMs: minute, maxMs: 24 * 60 * minute } as const;

/** A run whose founder has private data or none is planned for this much text: a context of 256, and one step in a round. */
export const unknownData = {
  conversations: 0,
  lengths: [],
  conversationTokens: 0,
  textTokens: 256 * 256,
} as const;

/** Fine-tuning takes about so many epochs until it stops, and at least so many rounds. */
export const usualLength = { epochs: 3, roundsMin: 24 } as const;
export const studiedConversations = { epochs: 6, roundsMin: 24 } as const;

/**
 * With `--no-memorize`. The peers' batches add up, and LoRA gains more from many updates than from large ones, so steps are
 * small. Rounds stay short, since peers with different classes drift apart in local steps. A tenth of the data is held out.
 * scripts/lab/screen/README.md has the measurements.
 */
export const generalizing = {
  /** Conversations resemble general prompts, and so displace their answers sooner than text: every step replays. */
  conversations: { stepTokens: 512, windowMax: 256, epochs: 3, exposureCeiling: 0, replayEvery: 1 },
  /**
   * Answers as short as a class's name displace less, and replay would be a third of their step.
   * They compete with the labels of absent friends: scripts/bench/retention/README.md measures interpolation, which harms text.
   */
  labels: { answerTokensMax: 12, replayEvery: 3, interpolation: 0.5 },
  /**
   * Text bears local steps, which save bytes. It overfits beyond two epochs. The ceiling is just above the founder's
   * exposure in those epochs, so it binds only a peer with less data.
   */
  text: { steps: 3, epochs: 2, exposureCeiling: 1.2 },
  /** A step of text has one window: the shortest with which an epoch has at most so many steps. */
  windows: { lengths: [128, 256], longest: 512, epochStepsMax: 256 },
  /** Of text. With two replays in all, 5 kB made the model drift by 0.07 to 0.24 nats a token. */
  epochReplaysMin: 8,
  /** A validation costs as much as seven of the smallest steps. */
  validationStepsMax: 128,
  epochStepsMin: 32,
  roundsPerEpochMin: 64,
  trainedShare: 0.9,
  floor: 0.15,
  rewarm: 1,
  warmupSteps: 5,
  peerScaling: 0.5,
  momentsEvery: 8,
} as const;

/**
 * What a job takes beside its steps, measured with SmolLM2-135M. Work that grows with the model is counted in trained
 * tokens: preparing the weights once, each replay, and measuring `kept` at the end.
 */
export const overhead = {
  startSeconds: 8,
  startTokens: 1_200,
  roundSeconds: 0.2,
  replayTokens: 180,
  keptTokens: 850,
  validationShare: 0.1,
} as const;

/**
 * Top-k with error feedback delays an update as momentum does, and both together overshoot in a run of some dozen steps. So
 * both forget quickly. A residual that lasts also lets each peer fit its data by what the common model never gets.
 */
export const adamw = { kind: 'adamw', beta1: 0.7, beta2: 0.99, epsilon: 1e-8 } as const;
export const errorFeedback = { feedback: 0.5, ahead: 1 } as const;
export const warmupRounds = 1;

/** Assumed for the estimate: n threads are n to this power as fast, and the process beside the engine takes so much. */
export const threadsGain = 0.75;
export const peerBytes: number = 250 * MiB;

/**
 * Of the KL loss, beside 1 for the data. Studied conversations take few steps, in which replay must repair their
 * damage. A long round multiplies the weight already, and more would drown the data of its replaying step.
 */
export const replayWeight = { usual: 1, conversations: 3 } as const;

/**
 * A passage with its question is short, so a step takes more of them. Passages are
 * learned in some dozen epochs, over which the learning rate falls to a floor at which a late peer still learns.
 */
export const passages = { batch: 16, epochs: 50, floor: 0.25, roundsMin: 60 } as const;

/** A public run leaves time for a volunteer that is so much slower than one thread of the estimate. */
export const volunteerSlowdown = 3;
