/** Records of JSON as rows. */

import { type Fields, isFields } from '../conversations/fields.ts';
import { jsonColumnsMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import { flattened } from './records.ts';
import { type Cell, columnKeyOf } from './table-cell.ts';

export const beginsWithRecord = (text: string): boolean => /^\s*(\[\s*)?\{\s*["'}]/.test(text);

const token = /"[^"\\]*(?:\\.[^"\\]*)*"?|[\w.+-]+/g;

/** Python writes `NaN`, and a float64 would merge long identifiers. */
const withExactNumbers = (json: string): string =>
  /NaN|Infinity|[^.\d]\d{16}/.test(json)
    ? json.replace(token, (each) => (/^-?(NaN|Infinity|\d{16,})$/.test(each) ? `"${each}"` : each))
    : json;

/** With nested fields as `vitals.pulse`. Absent for anything but an object. */
export function recordIn(json: string): Fields | undefined {
  try {
    const value = parseJson(withExactNumbers(json.trim().replace(/,$/, '') || '{}'));
    if (!isFields(value)) return undefined;
    return Object.values(value).some(isFields) ? flattened(value) : value;
  } catch {
    return undefined;
  }
}

function cellOf(value: unknown): Cell {
  if (typeof value === 'number') return value;
  return typeof value === 'string' ? value.trim() : value === null ? '' : JSON.stringify(value);
}

/** The fields of all records so far. `Age` in one record and `age` in another are one column. */
export class JsonColumns {
  readonly names: string[] = [];
  readonly #places = new Map<string, number>();
  readonly #byKey = new Map<string, number>();

  /** Throws `LeftOut` for too many fields. */
  note(record: Fields): void {
    for (const name in record) if (!this.#places.has(name)) this.#add(name, record);
  }

  rowOf(record: Fields): Cell[] {
    const cells: Cell[] = [];
    for (const name in record)
      cells[this.#places.get(name) ?? this.#add(name, record)] = cellOf(record[name]);
    return Array.from(cells, (cell) => cell ?? '');
  }

  #add(name: string, record: Fields): number {
    if (this.#places.size === jsonColumnsMax)
      throw new LeftOut(
        `its records have more than ${jsonColumnsMax} different fields. Save one object for each row`,
      );
    const key = columnKeyOf(name);
    const alike = this.#byKey.get(key);
    const isNew =
      alike === undefined || Object.keys(record).some((other) => this.#places.get(other) === alike);
    const place = isNew ? this.names.push(name.trim()) - 1 : alike;
    this.#byKey.set(key, alike ?? place);
    this.#places.set(name, place);
    return place;
  }
}

/** The header and the rows of a text in memory. Lines that are no records are skipped. */
export function rowsOfJson(text: string): readonly (readonly string[])[] {
  const list = /^\s*\[/.test(text) ? recordIn(`{"list":${text}}`)?.list : text.split('\n').map(recordIn);
  const columns = new JsonColumns();
  const rows = [list]
    .flat()
    .filter(isFields)
    .map((record) => columns.rowOf(flattened(record)).map(String));
  return [columns.names, ...rows.filter((row) => row.length > 0)];
}
