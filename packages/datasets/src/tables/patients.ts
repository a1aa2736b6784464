/** Whose the rows of a table are: by the column that the schema names, or by an identifier that repeats. */

import { type Cells, columnKeyOf, type Patients, readUnit, wordsOf } from '@murmuration/documents';
import { patientCandidatesMax } from '../defaults.ts';
import { risingOnce } from '../split/rising-once.ts';
import { type Cell, isMissing } from './cells.ts';
import { isNamedAs } from './column-names.ts';
import type { TableHeader } from './read-rows.ts';
import { markOfKeys } from './row-hashes.ts';

/** A total or a footnote may stand among the cells, and pandas writes `48001.0`. */
const areMost = (cells: readonly Cell[], pattern: RegExp, share = 0.9): boolean =>
  cells.filter((cell) => pattern.test(String(cell).replace(/[.,]0+$/, ''))).length > share * cells.length;

/** Serial numbers behind one prefix, hashes, or long numbers under a name such as `hosp_no`. */
export function looksLikeIdentifiers(name: string, cells: readonly Cell[]): boolean {
  if (cells.length === 0 || isNamedAs(name, 'code')) return false;
  const prefixed = /^(\p{L}\D*)\d[\d-]{2,}$/u;
  const prefixes = new Set(cells.flatMap((cell) => prefixed.exec(String(cell))?.[1] ?? []));
  return (
    (prefixes.size === 1 && areMost(cells, prefixed)) ||
    areMost(cells, /^[\da-f-]{16,}$|^\p{L}+-?\d{5,}$/iu) ||
    (isNamedAs(name, 'numbered') && areMost(cells, /^\D*\d{5,}$/))
  );
}

/** Full names, or long numbers of one length that are not rounded. */
const mayBeIdentifiers = (cells: readonly Cell[]): boolean =>
  areMost(cells, /^\p{Lu}[\p{L}'.-]+(,? \p{Lu}[\p{L}'.-]*){1,2}$/u) ||
  (areMost(cells, /^\d{5,}[1-9]$/, 0.7) &&
    cells.filter((cell) => String(cell).length === String(cells[0]).length).length > 0.95 * cells.length);

interface Evidence {
  applies(name: string, cells: readonly Cell[]): boolean;
  /** Whether so many different values in so many rows are patients. */
  accepts(count: number, rows: number): boolean;
}

/** The strongest first. A unique `id` may number the visits, so the search continues after it. */
const evidenceFor = (declared: string | undefined): readonly Evidence[] => [
  {
    applies: (name) => declared !== undefined && columnKeyOf(name) === columnKeyOf(declared),
    accepts: () => true,
  },
  {
    applies: (name, cells) => isNamedAs(name, 'patient') && cells.some((cell) => /\d/.test(String(cell))),
    accepts: (count) => count > 2,
  },
  {
    applies: (name, cells) =>
      (isNamedAs(name, 'identifier') && !isNamedAs(name, 'group', 'code')) ||
      (isNamedAs(name, 'numbered') && looksLikeIdentifiers(name, cells)),
    accepts: (count, rows) => count >= 10 && count < rows,
  },
  {
    applies: (name) => isNamedAs(name, 'patient', 'personName'),
    accepts: (count, rows) => count >= 10 && count < rows,
  },
  {
    applies: (name, cells) =>
      !isNamedAs(name, 'group', 'code', 'date') &&
      (looksLikeIdentifiers(name, cells) || mayBeIdentifiers(cells)),
    accepts: (count, rows) => count >= Math.max(20, rows / 100) && count < 0.8 * rows,
  },
];

export class PatientFinder {
  readonly #evidence: readonly Evidence[];
  readonly #taken: ReadonlySet<string>;
  readonly #candidates = new Map<string, { column: string; rank: number; marks: bigint[] }>();
  #rows = 0;

  /** The columns `taken` are the model's, and no identifiers. */
  constructor(declared: string | undefined, taken: readonly string[]) {
    this.#evidence = evidenceFor(declared);
    this.#taken = new Set(taken.map(columnKeyOf));
  }

  /** Returns the function that takes each row of a file. */
  takerOf({ names, sample }: TableHeader): (cells: Cells) => void {
    const columns = names
      .map((column, at) => {
        if (this.#taken.has(columnKeyOf(column))) return { column, at, rank: -1 };
        const cells = sample.map((row) => row[at] ?? '').filter((cell) => !isMissing(cell));
        return { column, at, rank: this.#evidence.findIndex(({ applies }) => applies(column, cells)) };
      })
      .filter(({ rank }) => rank >= 0)
      .sort((one, other) => one.rank - other.rank)
      .slice(0, patientCandidatesMax)
      .map(({ column, at, rank }) => {
        const key = wordsOf(column).replaceAll(' ', '');
        return { at, marks: this.#candidates.getOrInsert(key, { column, rank, marks: [] }).marks };
      });
    return (cells) => {
      for (const { at, marks } of columns) {
        const unit = readUnit(cells[at]);
        if (typeof unit === 'string') marks[this.#rows] = markOfKeys([unit]);
        else if (unit.problem === 'lost') marks[this.#rows] = markOfKeys([String(cells[at])]);
      }
      this.#rows++;
    };
  }

  /** Of equally likely columns, the one with the fewest values: a patient has several admissions. */
  find(): Patients | undefined {
    return [...this.#candidates.values()]
      .filter(({ marks }) => marks.length > 0)
      .map(({ column, rank, marks: known }) => {
        const marks = new BigUint64Array(this.#rows).map((_, row) => known[row] ?? BigInt(row));
        return { column, rank, marks, count: risingOnce(marks.slice()).length };
      })
      .sort((one, other) => one.rank - other.rank || one.count - other.count)
      .find(({ rank, count }) => this.#evidence[rank]?.accepts(count, this.#rows));
  }
}
