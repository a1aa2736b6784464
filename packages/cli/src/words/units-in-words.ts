import type { UnitsReport } from '@murmuration/datasets';
import { counted } from './format.ts';

/** A word whose plural ends in a plain s, unlike `family` or `patient_id`. */
const regularNoun = /^[a-z]{2,}[^\W\dA-Z_hsxyz]$/;

const longNumbers =
  'Identifiers of 16 to 20 digits are compared by their first 15, because spreadsheets and floating-point columns ' +
  'round the rest. If this count differs from yours, export them as text with a letter in front.';

/** `812 records of 200 patients; the largest has 31`, and any caveat on another line. */
export function unitsInWords({ unit, records, units, largest, hasLongNumbers }: UnitsReport): string {
  const all = regularNoun.test(unit) ? counted(units, unit) : `${counted(units, 'unit')} (${unit})`;
  const count = `${counted(records, 'record')} of ${all}; the largest has ${largest.toLocaleString('en')}`;
  return hasLongNumbers ? `${count}\n${longNumbers}` : count;
}
