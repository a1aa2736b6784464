import { MiB } from '@murmuration/base';

/** The common choice in published DP-SGD, for which the private recipe was tuned. */
export const usualGuarantee = { epsilon: 8, delta: 1e-6, unit: 'document' } as const;

/** Their list has about 20 MB. */
export const listedFilesMax = 200_000;
/** Under a minute of reading. Further files are listed, but not opened. */
export const checkedBytesMax: number = 256 * MiB;

export const sampled = { passages: 3, characters: 300 } as const;

/** Of English text; other scripts have fewer. */
export const bytesPerToken = 4;
/** A question and the sentence that answers it. */
export const studiedTokens = 40;

/** Clips that a review offers to play. Each is at most 1.3 MB in the page. */
export const playedClips = 4;

/** The review offers so many kinds of tables, and names from chats. */
export const askedTablesMax = 8;
export const askedSpeakersMax = 200;
