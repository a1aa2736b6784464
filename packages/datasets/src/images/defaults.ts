import { GiB, KiB, MiB } from '@murmuration/base';

/** Files that are looked at for pictures: ImageNet has 1.3 million, and each takes about 200 bytes here. */
export const picturesMax = 2_000_000;
export const folderDepthMax = 32;

/** A picture that says it is larger is made to fill the memory; cameras reach 200 million. */
export const pixelsMax: number = 2 ** 28;

/**
 * Decoded pictures that are kept, so that later passes need not decode them: 680,000 of 28 × 28 × 1 or 3,500 of
 * 224 × 224 × 3. Several peers on one machine can afford it.
 */
export const keptBytesMax: number = 512 * MiB;

/** Pictures that are decoded before they are asked for: a batch of 800 for ImageNet. */
export const aheadBytesMax: number = 128 * MiB;

/** Pictures whose first bytes are read before training, spread over all: about a millisecond each. */
export const checkedPicturesMax = 5_000;
/** Node reads files on four threads. */
export const checkedAtOnce = 8;

/** A list of a million files takes about 50 MB. */
export const tableBytesMax: number = 256 * MiB;
export const classNamesBytesMax: number = 256 * KiB;

/** Titles, dates and the names of the columns stand above the first file of a table. */
export const headerRowsMax = 10;
/** Rows by which the column with the files is found. */
export const sampledRows = 200;

/** An IDX file in memory: 1.3 million pictures of 28 × 28. */
export const idxBytesMax: number = GiB;

/** What is read of a picture to tell it from others: so much of a compressed one is never the same twice. */
export const traceBytes: number = 16 * KiB;
