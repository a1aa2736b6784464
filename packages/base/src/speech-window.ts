/** The window in which a speech model hears audio. These are Whisper's sizes, and part of the run format. */

/** Samples per second, of one channel. */
export const speechRate = 16_000;

/** Samples for each position of the encoder, and for each timestamp token: 20 ms. */
export const positionSamples = 320;

export const windowPositions = 1_500;

/** 30 seconds. */
export const windowSamples: number = windowPositions * positionSamples;

/** The decoder's context. */
export const windowTokens = 448;

/** The target of a token that is read, and not predicted. */
export const unpredicted = -100;

/** Whether no sample is above −60 dBFS. */
export const isSilent = (samples: Float32Array): boolean => samples.every((value) => Math.abs(value) < 1e-3);
