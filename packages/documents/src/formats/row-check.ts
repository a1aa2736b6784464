import { dataDefaults, withHint } from '@murmuration/base';
import type { Fields } from '../conversations/fields.ts';
import { shownNamesMax, unreadFieldsMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { DroppedRows, SkippedRows } from '../text-taker.ts';

export const skippedInWords = ({ count, of, first }: SkippedRows): string =>
  `only its malformed rows: ${count} of ${of}; ${first}`;

export const droppedInWords = ({ what, count, of }: DroppedRows): string =>
  `only its ${what}: ${count} of ${of}`;

export const nothingLeftInWords = (dropped: readonly DroppedRows[]): string =>
  `nothing to train on: it has only ${dropped.map(({ what, count }) => `${what} (${count})`).join(' and ')}`;

const refusedInWords = ({ count, of, first }: SkippedRows): string =>
  withHint(
    `too many malformed rows: ${count} of ${of}; ${first}`,
    `Pass \`--bad-rows ${Math.ceil((100 * count) / of)}\` to skip them`,
  );

/** One may always be broken, such as the last one of a program that was stopped; unless none may. */
export const isTooMany = ({ count, of }: SkippedRows, shareMax: number = dataDefaults.badRowsMax): boolean =>
  count > (shareMax === 0 ? 0 : Math.max(shareMax * of, 1));

/** Counts the rows of a file, and the broken ones among them, which are skipped. */
export class RowCheck {
  /** As in `ReadFile`. */
  readonly unread: Set<string> = new Set();
  fitsLanguages = false;
  readonly languages: Set<string> = new Set();
  /** The first records, with all text columns. */
  sample: readonly Fields[] | undefined;
  /** A table's first row, if it may be a record. */
  doubtfulHeader: readonly string[] = [];
  #good = 0;
  #bad = 0;
  #first = '';
  readonly #dropped = new Map<string, number>();
  readonly #shareMax: number | undefined;

  constructor(shareMax?: number) {
    this.#shareMax = shareMax;
  }

  good(count = 1): void {
    this.#good += count;
  }

  /** Counts good rows that are not learned, or not wholly. `what` is a plural, such as `records without an answer`. */
  drop(what: string, count = 1): void {
    if (count > 0) this.#dropped.set(what, (this.#dropped.get(what) ?? 0) + count);
  }

  /** What messages call a field. */
  shown(field: string): string {
    const at = this.doubtfulHeader.indexOf(field);
    return at < 0 ? field : `column ${at + 1}`;
  }

  noteUnread(fields: Iterable<string>): void {
    for (const field of fields) {
      if (this.unread.size === unreadFieldsMax) return;
      this.unread.add(this.shown(field).slice(0, shownNamesMax));
    }
  }

  get dropped(): readonly DroppedRows[] {
    return Array.from(this.#dropped, ([what, count]) => ({ what, count, of: this.#good + this.#bad }));
  }

  /** Throws `LeftOut` where most rows are like that, unless all may be: the file is something else. */
  bad(first: string): void {
    if (this.#bad++ === 0) this.#first = first;
    if (this.#shareMax !== 1 && this.#bad > 10 && this.#bad > this.#good)
      throw new LeftOut(`most rows are malformed: ${this.#first}`);
  }

  /** At the end of the file. Throws `LeftOut` for more broken rows than people allow. */
  end(): SkippedRows | undefined {
    if (this.#bad === 0) return undefined;
    const skipped = { count: this.#bad, of: this.#good + this.#bad, first: this.#first };
    if (isTooMany(skipped, this.#shareMax)) throw new LeftOut(refusedInWords(skipped));
    return skipped;
  }
}
