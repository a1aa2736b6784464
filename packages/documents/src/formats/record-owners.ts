import { defaultUnit } from '@murmuration/privacy';
import { type Fields, unquoted } from '../conversations/fields.ts';
import { WithoutUnit } from '../errors.ts';
import type { TextPiece } from '../text-taker.ts';
import { isPatientName } from '../units/patient-names.ts';
import { noUnitInWords, readUnit } from '../units/unit-value.ts';
import type { FormatOptions } from './format.ts';
import type { UnitOptions } from './reading.ts';

/** The name among some that is `field`, or else differs from it only by letter case or surrounding spaces. */
export const nameLike = (names: readonly string[], field: string): string | undefined =>
  names.includes(field) ? field : names.find((name) => name.trim().toLowerCase() === field.toLowerCase());

/** Whether a column may say whose a record is, although the owner has not chosen a privacy unit. */
export const isUnnamedUnit = (name: string, units: UnitOptions | undefined): boolean =>
  units?.field === defaultUnit && isPatientName(name);

/** A `user` or `subject` is often a text or a topic. */
const identifier = /^(?=.*\d)\S{1,64}$/;

/** A guarantee for each record does not protect a person who has twenty, perhaps in other files. Throws `WithoutUnit`. */
export function checkUnitIsNamed(record: Fields, units: UnitOptions | undefined): void {
  if (!units) return;
  for (const [name, value] of Object.entries(record))
    if (typeof value !== 'object' && identifier.test(String(value)) && isUnnamedUnit(name, units))
      throw new WithoutUnit(
        `${JSON.stringify(name)} identifies people, and one may have several records. To protect each person, ` +
          `add unit=${name} to --privacy. If the records are of different people, add unit=row.`,
      );
}

/** The privacy unit of a record, from that record alone. `value` is that of the unit's field. Absent where it is left out. */
export function ownerOf(
  value: unknown,
  record: { readonly number: number; readonly text: string | undefined },
  { units: { field, isOptional } = {}, rows }: FormatOptions,
): Pick<TextPiece, 'unit'> | undefined {
  if (field === undefined) return {};
  // A field called `document` or `conversation` may contain the text or the messages themselves.
  if (isOptional && (value === record.text || typeof unquoted(value) === 'object')) return {};
  const unit = readUnit(value);
  if (typeof unit === 'string') return { unit };
  if (unit.problem === 'lost') rows.drop(`records with ${noUnitInWords(unit, field)}`);
  else if (isOptional) return {};
  else {
    rows.good(-1);
    rows.bad(`record ${record.number} has ${noUnitInWords(unit, field)}`);
  }
  return undefined;
}
