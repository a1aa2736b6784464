/** Between the attempts at a held file: a virus scanner usually lets go within this second. */
export const briefWaitsMs: readonly number[] = [5, 10, 20, 40, 80, 160, 320, 320];
/** Between later attempts. */
export const heldRetryMs = 500;
/** A peer polls fewer than ten files. */
export const rememberedTextsMax = 32;
