/** What `murmur train` chooses from. The benchmark `friends` checks these together. */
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

/** A step has about so many tokens, in at most so many samples, and an epoch has at least so many steps. */
export const step = { tokens: 1_024, samplesMax: 8, perEpochMin: 4 } as const;

/** Where an epoch has many steps, a round has several: exchanging deltas then takes less of the time. */
export const round = { perEpochMin: 32, stepsMax: 4 } as const;

/** Of a model of this width; wider ones get less in proportion. All weights get a small share of the adapters' rate. */
export const learningRate = { adapters: 4e-3, width: 576, shareOfAllWeights: 1 / 40 } as const;

/** A delta of this size crosses a home uplink in a second. A value in it takes about so many bits with its index. */
export const delta = { bytes: MiB, bitsPerValue: 5, kMin: 64, kMax: 1_024 } as const;

/** A round waits for a slow peer so many times as long as it takes here, and at least so long. */
export const grace = { slowdown: 10, minMs: minute } as const;

/** The end of a run with early stopping, which no run of friends comes near. */
export const roundsMax = 1_000_000;

/** The length of a run with differential privacy: noise is calibrated to it, and it must not depend on the data. */
export const privateRounds = 100;

/** Fine-tuning takes about so many epochs until it stops. */
export const usualEpochs = 4;

/** Guests get a seat after their first round, and lose it after missing so many. */
export const seats = { earnedAfter: 1, silentAfter: 8 } as const;
