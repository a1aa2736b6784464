import { KiB } from '@murmuration/base';

/** Of the validation split: for each choice of a checkpoint, about a step's time. */
export const validated: { readonly textBytes: number; readonly rows: number } = {
  textBytes: 4 * KiB,
  rows: 256,
};

/** For the comparison, which passes each sample through four models, one at a time. */
export const compared: typeof validated = { textBytes: 32 * KiB, rows: 1_024 };

/** With two, a gain would have to exceed 13 standard errors. */
export const comparedSamplesMin = 3;
