/** What a site's cells come to under a run's schema. It is exact, so it must never be sent, exported or published. */

import {
  createRandom,
  EngineError,
  namesInWords,
  type Scaling,
  type TableColumn,
  type TableReading,
  tableClip,
} from '@murmuration/base';
import { columnKeyOf, isTooMany } from '@murmuration/documents';
import {
  judgedValuesMin,
  notableClippedShare,
  otherUnit,
  profiledCells,
  publishedPatientsMin,
} from '../defaults.ts';
import { boundOf, type Cell, categoryIndexer, isMissing, numberOf } from './cells.ts';
import { momentsOf, quantileOf, suspectedCodesIn, withoutOutliers } from './distribution.ts';
import { clippedTo, numberReader } from './encodings.ts';
import type { Notation } from './read-rows.ts';
import { hiddenCells, shown } from './row-problems.ts';

export interface ColumnReport {
  readonly name: string;
  /** Of all rows, with missing codes and invalid cells. */
  readonly missingShare: number;
  /** Absent without any number. Median and quartiles are those of a sample of 8,192. */
  readonly numbers?: Readonly<
    Record<'median' | 'lowerQuartile' | 'upperQuartile' | 'min' | 'max' | 'clippedShare', number>
  >;
  /** Present if every number is 0 or 1. */
  readonly ones?: number;
  readonly categories?: readonly { readonly name: string; readonly count: number }[];
}

/** A regression's label, which is not clipped. */
type NumericLabel = Scaling & { readonly name: string; readonly nonnegative?: true };

class Examples {
  count = 0;
  readonly #values = new Set<string>();

  add(cell: Cell): void {
    this.count++;
    if (this.#values.size < shown.values) this.#values.add(String(cell).slice(0, shown.characters));
  }

  inWords(rows: number, hidesCells?: boolean): string {
    return `has ${hidesCells ? hiddenCells : namesInWords([...this.#values])} in ${this.count} of ${rows} rows`;
  }
}

const short = (value: number): number => Number(value.toPrecision(4));

/** Takes the cells of one column, in memory that does not grow with them. */
export class ColumnSummary {
  readonly #column: TableColumn | NumericLabel;
  readonly #read: (cell: Cell, notation: Notation) => number | undefined;
  readonly #random = createRandom('summary');
  readonly #sample: number[] = [];
  readonly #counts: number[] = [];
  readonly #invalid = new Examples();
  readonly #coded = new Examples();
  readonly #censored = new Examples();
  #rows = 0;
  #known = 0;
  #beyond = 0;
  #zeros = 0;
  #ones = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  constructor(column: TableColumn | NumericLabel, reading: TableReading) {
    this.#column = column;
    if ('scale' in column) this.#read = numberReader(column, reading);
    else if (column.type === 'category') this.#read = categoryIndexer(column.categories, reading);
    else this.#read = (cell) => (cell === '' ? undefined : 0);
  }

  /** Returns the bound that the cell is clipped to, if any. */
  add(cell: Cell, notation: Notation): number | undefined {
    const value = this.#read(cell, notation);
    this.#rows++;
    if (value === undefined || Number.isNaN(value)) {
      if (value === undefined && !isMissing(cell)) this.#invalid.add(cell);
      else if (!Number.isNaN(numberOf(cell, notation.mark))) this.#coded.add(cell);
      return;
    }
    this.#known++;
    if (!('scale' in this.#column)) {
      this.#counts[value] = (this.#counts[value] ?? 0) + 1;
      return;
    }
    if (boundOf(cell) !== undefined) this.#censored.add(cell);
    const bound = clippedTo(value, this.#column);
    if (bound !== undefined) this.#beyond++;
    if (value === 0) this.#zeros++;
    if (value === 1) this.#ones++;
    this.#min = Math.min(this.#min, value);
    this.#max = Math.max(this.#max, value);
    const place = this.#known <= profiledCells ? this.#known - 1 : this.#random.below(this.#known);
    if (place < profiledCells) this.#sample[place] = value;
    return bound;
  }

  get #sorted(): readonly number[] {
    return this.#sample.sort((one, other) => one - other);
  }

  report(): ColumnReport {
    const [column, sorted] = [this.#column, this.#sorted];
    return {
      name: column.name,
      missingShare: (this.#rows - this.#known) / (this.#rows || 1),
      ...(sorted.length > 0 && {
        numbers: {
          median: quantileOf(sorted, 0.5),
          lowerQuartile: quantileOf(sorted, 0.25),
          upperQuartile: quantileOf(sorted, 0.75),
          min: this.#min,
          max: this.#max,
          clippedShare: 'type' in column ? this.#beyond / this.#rows : 0,
        },
      }),
      ...(sorted.length > 0 && this.#zeros + this.#ones === this.#known && { ones: this.#ones }),
      ...('categories' in column && {
        categories: column.categories.map((name, index) => ({ name, count: this.#counts[index] ?? 0 })),
      }),
    };
  }

  #invalidInWords(hidesCells?: boolean): string {
    const column = this.#column;
    const expected =
      'categories' in column
        ? `one of the run's categories (${namesInWords(column.categories)})`
        : 'a number';
    return `${this.#invalid.inWords(this.#rows, hidesCells)}, expected ${expected}`;
  }

  /** Present if the column has no valid cell and over `shareMax` invalid ones, as with `male` for `M`. */
  mismatch(shareMax: number | undefined, hidesCells?: boolean): string | undefined {
    if (this.#known > 0 || this.#invalid.count < judgedValuesMin) return undefined;
    const first = `column ${JSON.stringify(this.#column.name)} ${this.#invalidInWords(hidesCells)}`;
    return isTooMany({ count: this.#invalid.count, of: this.#rows, first }, shareMax) ? first : undefined;
  }

  #fits(sorted: readonly number[], { center, scale }: Scaling): boolean {
    if (sorted.length < publishedPatientsMin) return true;
    if (this.#beyond > this.#known / 2) return false;
    // Flags and grades have no unit.
    if (new Set(sorted).size < 10 && sorted.every(Number.isInteger)) return true;
    if (Math.abs(quantileOf(sorted, 0.5) - center) > otherUnit.scales * scale) return false;
    const { mean, deviation } = momentsOf(withoutOutliers(sorted, publishedPatientsMin - 1));
    const ratio = Math.hypot(mean, deviation) / Math.hypot(center, scale);
    return sorted.length < judgedValuesMin || Math.max(ratio, 1 / ratio) < otherUnit.ratio;
  }

  /** A flag of 1 and 2 where the scaling is that of 0 and 1, or the reverse. A center of 1 fits both, if most values are 1. */
  #otherCoding(sorted: readonly number[], { center, scale }: Scaling): string | undefined {
    const other = this.#min === 0 ? 0 : 2;
    const isFlag = this.#ones < this.#known && sorted.every((value) => value === 1 || value === other);
    if (!isFlag || sorted.length < publishedPatientsMin || scale > 0.5) return undefined;
    const isShifted =
      center === 1 ? this.#ones < this.#known / 2 : Math.abs(center - 1) <= 1 && Math.abs(center - other) > 1;
    if (!isShifted) return undefined;
    const [own, expected] = other === 0 ? ['0/1', '1/2'] : ['1/2', '0/1'];
    return `seems to be coded ${own}, and the schema's ${short(center)} ± ${short(scale)} suggests ${expected}`;
  }

  /** Why the column seems to be measured or coded otherwise than the schema expects. */
  #otherScale(): string | undefined {
    const [column, sorted] = [this.#column, this.#sorted];
    if (!('scale' in column)) return undefined;
    const coding = this.#otherCoding(sorted, column);
    if (coding || this.#fits(sorted, column)) return coding;
    return (
      `may be in another unit: its median is ${short(quantileOf(sorted, 0.5))} and its mean ${short(momentsOf(sorted).mean)}, but the schema expects about ` +
      `${short(column.center)} ± ${short(column.scale)}`
    );
  }

  /** The columns on another scale that their owner has not confirmed, in words. */
  static otherScales(
    all: readonly (ColumnSummary | undefined)[],
    confirmed: readonly string[] = [],
  ): readonly string[] {
    const keys = confirmed.map(columnKeyOf);
    return all.flatMap((each) => {
      const problem = each && !keys.includes(columnKeyOf(each.#column.name)) && each.#otherScale();
      return problem ? [`Column ${JSON.stringify(each.#column.name)} ${problem}.`] : [];
    });
  }

  #rangeWarning(column: Scaling): string | undefined {
    const { center, scale } = column;
    if (!('type' in column) || this.#beyond <= notableClippedShare * this.#rows) return undefined;
    return (
      `is clipped in ${this.#beyond} of ${this.#rows} rows: the model reads only ${short(center - tableClip * scale)} to ${short(center + tableClip * scale)}. ` +
      'If these values are correct, declare a range that covers them in the --schema of a new run.'
    );
  }

  #numberWarnings(column: NumericLabel, hidesCells?: boolean): readonly (string | false | undefined)[] {
    const sorted = this.#sorted;
    const otherScale = this.#otherScale();
    const codes = sorted.length < judgedValuesMin ? [] : suspectedCodesIn(sorted);
    return [
      this.#coded.count > 0 && `${this.#coded.inWords(this.#rows)}, read as a code for a missing value.`,
      this.#censored.count > 0 &&
        `${this.#censored.inWords(this.#rows, hidesCells)}: censored values, read as their bound.`,
      codes.length > 0 &&
        `has ${codes.join(', ')}, apart from its other values. If that means missing, empty these cells, ` +
          `or declare missing = [${codes.join(', ')}] in the schema of a new run.`,
      otherScale ? `${otherScale}.` : this.#rangeWarning(column),
      column.nonnegative &&
        this.#min < 0 &&
        `has values down to ${short(this.#min)}, and the run predicts none below 0. Correct them, or omit nonnegative in the schema of a new run.`,
    ];
  }

  /** The warnings of a table. Rare categories in many columns make one, so that they do not bury the others. */
  static warningsOf(all: readonly ColumnSummary[], hidesCells?: boolean): readonly string[] {
    const slight = all.filter(
      (each) =>
        'categories' in each.#column && each.#invalid.count > 0 && each.#invalid.count < each.#rows / 100,
    );
    const merged = slight.length > 3 ? slight : [];
    const empty = all.filter((each) => each.#rows > 1 && each.#known + each.#invalid.count === 0);
    return [
      empty.length > 0 &&
        `No row has a value for ${namesInWords(empty.map((each) => each.#column.name))}, so predictions may be biased. Fill in the values if they were recorded.`,
      merged.length > 0 &&
        `The columns ${namesInWords(slight.map((each) => each.#column.name))} have categories that the schema lacks, each in under 1 % of the rows. These cells are read as missing.`,
      ...all.flatMap((each) => (merged.includes(each) ? [] : each.warnings(hidesCells))),
    ].filter((warning) => warning !== false);
  }

  /** Each with its cause and remedy. */
  warnings(hidesCells?: boolean): readonly string[] {
    const column = this.#column;
    const remedy =
      'scale' in column
        ? 'Correct those that are measurements.'
        : `Rename other spellings. A category of fewer than ${publishedPatientsMin} of the founder's patients needs a declared schema.`;
    return [
      this.#invalid.count > 0 &&
        `${this.#invalidInWords(hidesCells)}. These cells are read as missing. ${remedy}`,
      ...('scale' in column ? this.#numberWarnings(column, hidesCells) : []),
    ].flatMap((warning) => (warning ? [`Column ${JSON.stringify(column.name)} ${warning}`] : []));
  }
}

/** Throws `EngineError` `bad-samples`: a model reads such a column as extreme patients, and nothing else would show it. */
export function checkScales(
  summaries: readonly (ColumnSummary | undefined)[],
  paths: readonly string[],
  confirmed: readonly string[] | undefined,
): void {
  const problems = ColumnSummary.otherScales(summaries, confirmed);
  if (problems.length > 0)
    throw new EngineError(
      `Cannot use ${paths.join(', ')}. ${problems.join(' ')} Convert the values to those of the founder. ` +
        'If they are right as they are, pass --confirm-scale COLUMN.',
      { code: 'bad-samples' },
    );
}
