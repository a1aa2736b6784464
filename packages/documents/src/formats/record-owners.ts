import { defaultUnit } from '@murmuration/privacy';
import { type Fields, unquoted } from '../conversations/fields.ts';
import { WithoutUnit } from '../errors.ts';
import type { TextPiece } from '../text-taker.ts';
import { isPatientName } from '../units/patient-names.ts';
import { noUnitInWords, readUnit } from '../units/unit-value.ts';
import type { UnitOptions } from './reading.ts';
import type { RowCheck } from './row-check.ts';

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

/** Finds the privacy unit of each record, from that record alone. */
export class RecordOwners {
  readonly #units: UnitOptions;
  readonly #rows: RowCheck;

  constructor(units: UnitOptions | undefined, rows: RowCheck) {
    this.#units = units ?? {};
    this.#rows = rows;
  }

  /** `value` is that of the unit's field. Absent where the record is left out. */
  of(
    value: unknown,
    record: { readonly number: number; readonly text: string | undefined },
  ): Pick<TextPiece, 'unit'> | undefined {
    const { field, isOptional } = this.#units;
    if (field === undefined) return {};
    // A field called `document` or `conversation` may contain the text or the messages themselves.
    if (isOptional && (value === record.text || typeof unquoted(value) === 'object')) return {};
    const unit = readUnit(value);
    if (typeof unit === 'string') return { unit };
    if (unit.problem === 'lost') this.#rows.drop(`records with ${noUnitInWords(unit, field)}`);
    else if (isOptional) return {};
    else {
      this.#rows.good(-1);
      this.#rows.bad(`record ${record.number} has ${noUnitInWords(unit, field)}`);
    }
    return undefined;
  }
}
