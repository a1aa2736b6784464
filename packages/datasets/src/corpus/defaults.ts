import { GiB, KiB, MiB, second } from '@murmuration/base';

/** Raised when what is in the files changes: those of another version are read again. */
export const formatVersion = 2;

/** The same for text by units alone. */
export const unitFormatVersion = 3;

/** Files are written and copied in such pieces. */
export const writtenPieceBytes: number = MiB;

/** A peer that is killed while it reads has at most so much to read again, beside the file that it was at. */
export const commitEveryMs: number = 5 * second;

/** Text is made tokens of in such stretches: longer ones would only take memory. */
export const stretchBytes: number = 64 * KiB;

/**
 * Held-out text that is measured, the segments that drew lowest. A small model takes minutes for it, and the mean of so
 * many tokens is known to a thousandth of a bit. Text up to ten times as long is measured as a whole.
 */
export const measuredBytesMax: number = 16 * MiB;

/** Less plain text than this is split by sentences: it has a dozen segments at most, each a tenth of it or more. */
export const smallTextBytesMax: number = 32 * KiB;

/** Of fewer conversations an exact share is held out. Of 200, chance holds out 20 ± 4. */
export const smallConversationsMax = 200;

/** A small data set is read at each start, so it must also be small in bytes. */
export const smallBytesMax: number = 4 * MiB;

/** So many different documents always have a validation split. Of fewer, one is too large a part to go without. */
export const splitDocumentsMin = 5;

/** So many times that is kept of the rest, to choose from when files come and go. */
export const keptHeldOut = 4;

/** Less than this is not worth a copy of the rest when files have gone. */
export const staleBytesMin: number = 256 * MiB;

/** Room that is left on the disk for the peer's blobs and checkpoints; as much as the tokens take, if that is less. */
export const roomLeftBytes: number = GiB;

/** Other work of the process has its turn this often while text comes in. */
export const turnMs = 50;

/** Programs write each progress down, for hours. */
export const progressEveryMs: number = second;

/** The time left is what the rest takes at the pace of so long. */
export const paceWindowMs: number = 30 * second;

/** Whether the disk has room for the rest is looked at this often. */
export const roomCheckMs: number = 2 * second;

/** A text that changes while it is read again may be split by another rule once more. */
export const attemptsMax = 3;
