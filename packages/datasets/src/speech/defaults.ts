import { KiB, MiB, windowTokens } from '@murmuration/base';

/** About 200 hours. Each is a file in the cache. */
export const clipsMax = 200_000;

/** Of a table, subtitles or an ELAN file. Common Voice's `validated.tsv` has 400 bytes a clip. */
export const transcriptBytesMax = 128 * MiB;

/** Read from a recording at once. As Opus, that is a minute. */
export const audioPieceBytes = 64 * KiB;

/** The rates that are resampled. */
export const sampleRates = { min: 1_000, max: 384_000 } as const;

/** The prompt, two timestamps and the end take the rest of the context. */
export const clipTokensMax = windowTokens - 6;

/** Fast speech has 25 characters a second. More means a truncated recording, or the text of another. */
export const charactersPerSecondMax = 50;

/** Skipped clips that a peer names. */
export const namedClipsMax = 10;

/**
 * Shares of training windows. `joined`: several clips, which teach long recordings, and `cut` of those: speech goes on after
 * the window. `full`: one clip, and all of its silence. `timed`: with timestamps. `prompted`: after earlier text.
 */
export const windowShares = { joined: 0.12, cut: 0.6, full: 0.02, timed: 0.4, prompted: 0.5 } as const;

/** Of joined clips with their timestamps: whisper.cpp writes at most 220 a window, and CTranslate2 224. */
export const joinedTokensMax = 210;

/** Silence before a clip lasts at most so many samples: half a second. */
export const gapSamplesMax = 8_000;

/** Rows that stand for the silence after a window's audio. */
export const silentRows = 32;

/** Rows of real silence before them, which the convolutions need. */
export const marginRows = 10;
