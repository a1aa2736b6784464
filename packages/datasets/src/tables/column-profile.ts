import { areCodes, foldName, minusSigns } from '@murmuration/base';
import type { DecimalMark } from '@murmuration/documents';
import { profiledCells, profiledValuesMax, publishedPatientsMin } from '../defaults.ts';
import { boundOf, type Cell, categoryKeyOf, isMissing, numberOf, writtenKeyOf } from './cells.ts';

/** A hash of an identifier, or the number of a row. */
type Patient = bigint | number;

export interface ProfiledValue {
  readonly name: string;
  readonly rows: number;
  /** Too few patients have it for it to be published. */
  readonly isRare: boolean;
}

export interface ProfiledCell {
  readonly cell: Cell;
  /** NaN for a cell that is no number. */
  readonly value: number;
  readonly patient: Patient;
}

/** What inference remembers of a column, in memory that does not grow with it. */
export class ColumnProfile {
  rows = 0;
  /** Evenly spaced cells that are not missing. */
  sample: ProfiledCell[] = [];
  /** The two lowest of the sampled and the negative numbers: one may be a missing code. */
  lowest: readonly number[] = [];
  readonly #spellings = new Map<Cell, { rows: number; readonly patients: Patient[] }>();
  #count = 0;
  #stride = 1;
  /** A value of fewer patients is rare. */
  readonly patientsMin: number;

  constructor(patientsMin: number = publishedPatientsMin) {
    this.patientsMin = patientsMin;
  }

  add(cell: Cell, mark: DecimalMark, patient: Patient): void {
    this.rows++;
    const isMinus = minusSigns.includes(cell as string);
    if (!isMinus && isMissing(cell)) return;
    const spelling = isMinus ? '-' : cell;
    const seen = this.#spellings.get(spelling) ?? { rows: 0, patients: [] };
    if (seen.rows++ === 0 && this.hasAllValues) this.#spellings.set(spelling, seen);
    if (seen.patients.length < this.patientsMin && !seen.patients.includes(patient))
      seen.patients.push(patient);
    if (isMinus) return;
    const isSampled = this.#count++ % this.#stride === 0;
    if (!isSampled && typeof cell === 'string' && !/[-−(]/.test(cell)) return;
    const value = numberOf(boundOf(cell) ?? cell, mark);
    if (value < (this.lowest[1] ?? Number.POSITIVE_INFINITY) && value !== this.lowest[0])
      this.lowest = [value, ...this.lowest].sort((one, other) => one - other).slice(0, 2);
    if (!isSampled) return;
    if (this.sample.push({ cell, value, patient }) < profiledCells) return;
    this.sample = this.sample.filter((_, index) => index % 2 === 0);
    this.#stride *= 2;
  }

  get hasAllValues(): boolean {
    return this.#spellings.size < profiledValuesMax;
  }

  get numbers(): readonly number[] {
    return this.sample.map(({ value }) => value).filter(Number.isFinite);
  }

  shareOf(pattern: RegExp): number {
    return this.sample.filter(({ cell }) => pattern.test(String(cell))).length / this.sample.length;
  }

  /**
   * Numbers in their order, then names in theirs, so that the order of the rows does not show. `1` and `1.0` are one
   * value, unless the column `isCoded` or has codes such as `1.1` and `1.10`. `-` is a value beside `+`.
   */
  values(isCoded: boolean): readonly ProfiledValue[] {
    const hasPlus = this.#spellings
      .keys()
      .some((cell) => /^([1-4]?\++|\(\+\)|\+\/?-|±|pos(itive?)?)$/i.test(String(cell)));
    const spellings = [...this.#spellings].filter(([cell]) => hasPlus || cell !== '-');
    const texts = [...new Set(spellings.map(([cell]) => String(cell)))];
    const isWritten = areCodes(texts.filter((text) => isCoded || !Number.isInteger(Number(text))));
    const areQuantities = !isCoded && texts.every((text) => /^(?!0\d)[-+\d.,]+$/.test(text));
    const groups = Map.groupBy(spellings, ([cell]) => (isWritten ? writtenKeyOf : categoryKeyOf)(cell));
    return Array.from(groups, ([key, group]) => {
      const cell = group[0]?.[0] as Cell;
      return {
        name: typeof cell === 'number' || areQuantities ? key : cell.normalize('NFC').replace(/\s+/g, ' '),
        rows: group.reduce((sum, [, { rows }]) => sum + rows, 0),
        isRare: new Set(group.flatMap(([, { patients }]) => patients)).size < this.patientsMin,
      };
    }).sort(
      ({ name: one }, { name: other }) =>
        Number(other === '-') - Number(one === '-') ||
        Number(one) - Number(other) ||
        (foldName(one) < foldName(other) ? -1 : 1),
    );
  }
}
