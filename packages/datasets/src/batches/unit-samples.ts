/**
 * Samples for training with noise, which counts units: a document, a row, or all that has the same value in a field,
 * such as a patient's records. Nothing that is told here of one unit depends on which others there are.
 */

import { EngineError } from '@murmuration/base';
import type { Patients } from '@murmuration/documents';
import { defaultUnit, singleUnits } from '@murmuration/privacy';
import type { UnitCount } from '../split/count-units.ts';
import type { Inputs } from './inputs.ts';

/** A peer's data by the units that privacy counts. */
export interface UnitData {
  /** Units to train on. */
  readonly count: number;
  /** 8 bytes that tell each unit to train on from others, wherever its file lies: rising, each once, keyed by nothing. */
  readonly marks: BigUint64Array;
  /** The same of each text or row that they have, whatever counts as a unit; `marks` where each is one. */
  readonly contents: BigUint64Array;
  /** Of rows: the same as `marks`, with the units of the validation split. */
  readonly allMarks?: BigUint64Array;
  /** As in `BudgetData`. */
  readonly aliases?: BigUint64Array | undefined;
  readonly largestGroup?: number | undefined;
  /**
   * Writes one random sample of a unit into a place of the inputs; `random` gives uniform numbers in [0, 1). Throws
   * `EngineError` `bad-samples` where a unit has none that a step could use: then it adds nothing to the step.
   */
  fill(unit: number, inputs: Inputs, place: number, random: () => number): void | Promise<void>;
}

/** Target of what only fills a window, unless the model has a class that does not count. */
export const fillerTarget = -100;

/** The field that says whose a record is. */
export interface UnitField {
  readonly field: string;
  /** For `document`, `conversation` and `row`: a record without that field is a unit by itself. */
  readonly isOptional: boolean;
}

/** By the unit of a guarantee. */
export const unitFieldOf = (unit: string): UnitField => ({
  field: unit,
  isOptional: singleUnits.some((single) => single === unit),
});

/**
 * A guarantee for each row does not protect a patient who has twenty. `units`: how many the guarantee would protect.
 * Throws `EngineError` `bad-privacy`.
 */
export function checkUnitIsPatient(
  unit: string | undefined,
  units: number,
  patients: Pick<Patients, 'column' | 'count'> | undefined,
): void {
  if (unit !== defaultUnit || !patients || patients.count >= units) return;
  throw new EngineError(
    `Cannot choose the privacy unit: ${JSON.stringify(patients.column)} repeats, so a person may have several records. ` +
      `To protect each person, add unit=${patients.column} to --privacy. If the records are of different people, add unit=row.`,
    { code: 'bad-privacy' },
  );
}

export const largestGroupOf = (unit: string | undefined, count: UnitCount | undefined): number | undefined =>
  unit !== undefined && unitFieldOf(unit).isOptional && count?.isByField ? count.largest : undefined;
