/** Which rows of an array come next. Neither a shuffled list of them nor the array itself has to lie in memory. */
import { heldOutShare } from '../defaults.ts';
import { DataError } from '../errors.ts';
import { createPermutation } from './permutation.ts';
import { checkShape } from './sampler.ts';

/** Rows of arrays by their use; row `rowOf(i)` is held out for i below `heldOut`, trained on above. */
export interface RowSplit {
  readonly training: number;
  readonly heldOut: number;
  /** A permutation of all rows. */
  rowOf(index: number): number;
}

/** Order of the rows. */
export interface RowSamplerOptions {
  readonly seed: string;
  /** Where an earlier sampler of the same options stopped; 0 by default. */
  readonly position?: number;
}

/** Gives rows without end, in the order that its seed decides. */
export interface RowSampler {
  /** Rows given so far: all that must be kept to go on after a restart. */
  readonly position: number;
  /** The next row to train on. */
  next(): number;
}

/**
 * Splits rows by chance: a tenth, and at least one, is held out. Equal seeds split arrays of as many rows alike.
 * Throws `DataError` `too-little-data` for fewer than two rows.
 */
export function splitRows(rows: number, seed: string): RowSplit {
  checkShape({ rows });
  if (rows < 2)
    throw new DataError(
      `too few rows (${rows}). At least 2 are needed, one for training and one for validation.`,
      { code: 'too-little-data', rows },
    );
  const heldOut = Math.max(1, Math.floor(rows * heldOutShare));
  const permute = createPermutation(rows, `${seed}/held-out`);
  return { training: rows - heldOut, heldOut, rowOf: permute };
}

/**
 * Gives the training rows in an order that the seed decides; each pass shows every row once, in another order. Where
 * it stands is one number. Throws `DataError` `bad-input`.
 */
export function createRowSampler(split: RowSplit, options: RowSamplerOptions): RowSampler {
  const { seed } = options;
  let position = options.position ?? 0;
  if (!Number.isSafeInteger(position) || position < 0)
    throw new DataError(`position: expected an integer ≥ 0, got ${position}`, {
      code: 'bad-input',
      position,
    });
  let pass = -1;
  let permute = (index: number): number => index;
  return {
    get position() {
      return position;
    },
    next() {
      const wanted = Math.floor(position / split.training);
      if (wanted !== pass) permute = createPermutation(split.training, `${seed}/pass ${wanted}`);
      pass = wanted;
      const row = split.rowOf(split.heldOut + permute(position % split.training));
      position++;
      return row;
    },
  };
}
