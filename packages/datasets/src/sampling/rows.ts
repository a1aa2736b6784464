/** Which rows of an array come next. Neither a shuffled list of them nor the array itself has to lie in memory. */

import { createPermutation } from '@murmuration/base';
import { heldOutShare } from '../defaults.ts';
import { DataError } from '../errors.ts';
import { risingOnce } from '../split/rising-once.ts';
import { createDraw } from '../split/split.ts';
import { checkShape, startOf } from './sampler.ts';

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
 * As `splitRows`, stratified by a label. By chance alone, the training rows of a table with 200 events would have a prevalence
 * that is 2 % off, and so would every predicted risk.
 */
export function splitByLabels(rows: number, labelOf: (row: number) => number, seed: string): RowSplit {
  const { training, heldOut, rowOf } = splitRows(rows, seed);
  const shuffled = new Uint32Array(rows).map((_, index) => rowOf(index));
  const sorted = shuffled.toSorted((one, other) => labelOf(one) - labelOf(other));
  const isHeld = new Uint8Array(rows);
  for (let index = 0; index < heldOut; index++)
    isHeld[sorted[Math.floor(((index + 0.5) * rows) / heldOut)] as number] = 1;
  const order = shuffled.sort((one, other) => (isHeld[other] as number) - (isHeld[one] as number));
  return { training, heldOut, rowOf: (index) => order[index] as number };
}

/**
 * Holds out all rows of a tenth of the patients, and at least one, whatever the order of the rows. `marks` has each
 * row's patient. Throws `DataError` `too-little-data` for a single patient.
 */
export function splitByPatients(marks: BigUint64Array, seed: string): RowSplit {
  const patients = risingOnce(marks.slice());
  if (patients.length < 2)
    throw new DataError(
      "all rows are of one patient, and validation needs another. Check the schema's patient column.",
      { code: 'too-little-data', rows: marks.length },
    );
  const [drawOf, bytes] = [createDraw(seed), new Uint8Array(patients.buffer, patients.byteOffset)];
  const drawn = Array.from(patients, (mark, at) => ({ mark, draw: drawOf(bytes, 8 * at, 8 * at + 8) }))
    .sort((one, other) => one.draw - other.draw)
    .slice(0, Math.max(1, Math.floor(patients.length * heldOutShare)));
  const held = new Set(drawn.map(({ mark }) => mark));
  const permute = createPermutation(marks.length, `${seed}/held-out`);
  const order = new Uint32Array(marks.length);
  let [heldOut, training] = [0, 0];
  for (const index of marks.keys()) {
    const row = permute(index);
    order[held.has(marks[row] as bigint) ? heldOut++ : marks.length - ++training] = row;
  }
  return { training, heldOut, rowOf: (index) => order[index] as number };
}

/**
 * Gives the training rows in an order that the seed decides; each pass shows every row once, in another order. Where
 * it stands is one number. Throws `DataError` `bad-input`.
 */
export function createRowSampler(split: RowSplit, options: RowSamplerOptions): RowSampler {
  const { seed } = options;
  let position = startOf(options);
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
