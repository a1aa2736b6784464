/** The rows of a table that cannot be used: which are skipped, and when the table is refused. */
import { EngineError, namesInWords, unknownClassesInWords } from '@murmuration/base';
import { isTooMany } from '@murmuration/documents';
import type { SkippedSamples } from '../batches/samples.ts';
import type { Cell } from './cells.ts';

/** Of each column, so many invalid values are remembered, and so much of each. */
export const shown = { values: 100, characters: 60 } as const;

/** In place of cells, in what may be logged. */
export const hiddenCells = 'other values (see `murmur data show`)';

/** Rows with the same kind of problem in the same column. */
interface Group {
  readonly source: string;
  readonly row: number;
  count: number;
  readonly values: Set<string>;
  describe(values: readonly string[]): string;
}

export interface Place {
  readonly source: string;
  readonly row: number;
}

const inWords = ({ source, row, count, values, describe }: Group): string =>
  `${source}, row ${row}${count > 1 ? ` and ${count - 1} more` : ''}: ${describe([...values])}`;

export class RowProblems {
  readonly #groups = new Map<string, Group>();
  #invalid = 0;
  #unlabeled = 0;
  readonly #hidesCells: boolean;

  constructor(hidesCells = false) {
    this.#hidesCells = hidesCells;
  }

  #note(key: string, place: Place, describe: Group['describe'], cell?: Cell): void {
    const group = this.#groups.getOrInsert(key, { ...place, count: 0, values: new Set(), describe });
    group.count++;
    if (cell !== undefined && group.values.size < shown.values)
      group.values.add(String(cell).slice(0, shown.characters));
  }

  malformed(place: Place, problem: string): void {
    this.#invalid++;
    this.#note('malformed', place, () => problem);
  }

  /** One row with invalid cells. */
  invalid(place: Place, cells: readonly { column: string; cell: Cell; expected: string }[]): void {
    this.#invalid++;
    for (const { column, cell, expected } of cells) {
      const describe: Group['describe'] = (values) =>
        `column ${JSON.stringify(column)} has ${this.#hidesCells ? hiddenCells : namesInWords(values)}, expected ${expected}`;
      this.#note(`column ${column}`, place, describe, cell);
    }
  }

  /** An outcome that is not known yet is no fault of the file, so any number of such rows is skipped. */
  unlabeled(place: Place, column: string, role: 'label' | 'duration' = 'label'): void {
    this.#unlabeled++;
    this.#note(role, place, () => `the ${role} ${JSON.stringify(column)} is missing`);
  }

  get counts(): Readonly<Record<'label' | 'duration' | 'invalid', number>> {
    const label = this.#groups.get('label')?.count ?? 0;
    return { label, duration: this.#unlabeled - label, invalid: this.#invalid };
  }

  unknownClass(place: Place, cell: Cell): void {
    this.#note('class', place, () => '', cell);
  }

  /**
   * What was skipped, beside `rows` usable rows. Throws `EngineError` `bad-data-path` for any unknown class, which may
   * be the rare outcome under another name, and `bad-samples` without rows or for a larger share of invalid ones.
   */
  end(rows: number, classes: readonly string[], shareMax: number | undefined): SkippedSamples | undefined {
    const unknown = this.#groups.get('class');
    if (unknown) {
      const { source, row, values } = unknown;
      throw new EngineError(unknownClassesInWords(`${source}, row ${row}`, [...values], classes), {
        code: 'bad-data-path',
      });
    }
    const count = this.#invalid + this.#unlabeled;
    if (count === 0) return undefined;
    const first = [...this.#groups.values()].slice(0, 8).map(inWords).join('; ');
    const of = rows + count;
    if (rows > 0 && !isTooMany({ count: this.#invalid, of, first }, shareMax)) return { count, first };
    const percent = Math.ceil((100 * this.#invalid) / of);
    throw new EngineError(
      `Cannot use ${count} of ${of} rows. ${first}. Correct these cells` +
        (rows > 0 ? `, or skip their rows with --bad-rows ${percent}.` : '.'),
      { code: 'bad-samples', rows: of },
    );
  }
}
