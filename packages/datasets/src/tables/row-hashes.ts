import { hash } from 'node:crypto';
import type { Cells } from '@murmuration/documents';
import { markOwners, type RowMarks, splitKeysOf } from '../batches/rows/row-marks.ts';
import type { UnitField } from '../batches/unit-samples.ts';
import { type Cell, categoryKeyOf, isMissing } from './cells.ts';

/** Privacy ledgers store these. */
export const markOfKeys = (keys: readonly string[]): bigint =>
  hash('sha256', keys.toSorted().join('\n'), 'buffer').readBigUInt64LE();

/** The hashes of a private table's rows. */
export class RowHashes {
  readonly #contents: bigint[] = [];
  readonly #identities: bigint[] = [];
  readonly #splitKeys: bigint[] = [];

  /**
   * `cells` are all but a row number, so that a record keeps its privacy budget in another format or under another schema.
   * `learned` are those of the schema, for a row that may be a unit by itself.
   */
  add(cells: Cells, learned: Cells | undefined): void {
    const keys = cells.filter((cell) => !isMissing(cell)).map(categoryKeyOf);
    const content = markOfKeys(keys);
    this.#contents.push(content);
    if (!learned) return;
    const identity = markOfKeys([JSON.stringify([content, ...learned].map(String))]);
    this.#identities.push(identity);
    // A mark ignores the columns, so of a row of yes and no it only counts the answers.
    this.#splitKeys.push(2 * new Set(keys).size > keys.length ? content : identity);
  }

  marksBy(field: UnitField, owners: readonly Cell[] | undefined): RowMarks {
    const marks = BigUint64Array.from(this.#contents);
    const splitKeys = field.isOptional
      ? splitKeysOf(BigUint64Array.from(this.#identities), BigUint64Array.from(this.#splitKeys))
      : undefined;
    return owners
      ? markOwners(field, owners, marks, splitKeys)
      : { marks, splitKeys, bad: [], areRows: true };
  }
}
