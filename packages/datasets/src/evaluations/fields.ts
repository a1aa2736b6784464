/** What records say by fields that have many names. */
import type { PlacedRecord } from '@murmuration/documents';
import { headerRowMax } from './defaults.ts';

/** By names in small letters without signs: `answerKey`, `answer_key` and `Answer key` are one. */
export type Fields = Readonly<Record<string, unknown>>;

/** A record of a file with its fields, or what is wrong with it. */
export interface FileItem {
  readonly place: string;
  readonly fields: Fields;
  readonly problem?: string;
  /** Whether it is JSON, or wants to be: else it may be a line of any text. */
  readonly isJson?: boolean;
}

const nameOf = (written: string): string => written.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');

/** Rows of Parquet have large integers. */
const numberOrValue = (value: unknown): unknown => (typeof value === 'bigint' ? Number(value) : value);

export const fieldsOf = (record: object): Fields =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [nameOf(name), numberOrValue(value)]));

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Programs put their records into a list within an object, and viewers each into one of its own. */
export function recordsWithin(fields: Fields): readonly PlacedRecord[] {
  const lists = Object.values(fields).filter(
    (value): value is readonly object[] => Array.isArray(value) && value.every(isObject),
  );
  const [longest = []] = lists.sort((left, right) => right.length - left.length);
  return longest.map((value, index) => {
    const row = (value as { readonly row?: unknown }).row;
    return { place: `record ${index + 1}`, value: isObject(row) ? row : value };
  });
}

/** The first of some fields that says something. */
export const firstOf = (fields: Fields, names: readonly string[]): unknown =>
  names.map((name) => fields[name]).find((value) => value !== undefined && value !== null && value !== '');

/** A text as it was meant, however the lines of its file ended. */
export const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number'
    ? String(value).replace(/\r\n?/g, '\n').trim()
    : undefined;

/** Cells of tables may have lists in JSON. */
export function listOf(value: unknown): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value;
  if (typeof value !== 'string' || !/^\s*\[/.test(value)) return undefined;
  try {
    const parsed: unknown = JSON.parse(value);
    return Array.isArray(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

const letters = 'abcdefghijklmnopqrstuvwxyz';

/** A question, its choices and a letter, as MMLU's tables have them. */
const isQuestion = (cells: readonly string[]): boolean => {
  const width = cells.findLastIndex((cell) => cell.trim() !== '');
  const right = letters.indexOf(cells[width]?.trim().toLowerCase() || '-');
  return right >= 0 && right < width - 1;
};

type Row = Extract<PlacedRecord, { readonly cells: readonly string[] }>;

/** Names the cells of a table by the row above them, or as MMLU's tables that have none. */
function namedRows(
  rows: readonly Row[],
  isHeader: (names: readonly string[]) => boolean,
): readonly FileItem[] {
  const top = rows.slice(0, headerRowMax).findIndex(({ cells }) => isHeader(cells.map(nameOf)));
  const header = rows[top]?.cells.map(nameOf);
  const questions = rows.filter(({ cells }) => isQuestion(cells)).length;
  if (!header && 2 * questions <= rows.length) return [];
  return rows.slice(top + 1).map(({ place, cells }) => {
    const width = cells.findLastIndex((cell) => cell.trim() !== '');
    const names = header ?? ['question', ...letters.slice(0, Math.max(width - 1, 0)), 'answer'];
    const fields = Object.fromEntries(names.map((name, index) => [name, cells[index]?.trim()]));
    return width < names.length
      ? { place, fields }
      : {
          place,
          fields,
          problem: `${width + 1} cells, not ${names.length}: quote text that contains the delimiter`,
        };
  });
}

/** `isHeader` tells the names of a table's columns from what stands above them. */
export function itemsOf(
  records: readonly PlacedRecord[],
  isHeader: (names: readonly string[]) => boolean,
): readonly FileItem[] {
  const rows = records.filter((record) => 'cells' in record);
  if (rows.length > 0) return namedRows(rows, isHeader);
  return records.map((record): FileItem => {
    const { place } = record;
    if ('problem' in record) return { place, fields: {}, problem: record.problem, isJson: true };
    const value = 'value' in record ? record.value : undefined;
    return isObject(value)
      ? { place, fields: fieldsOf(value) }
      : { place, fields: {}, problem: 'expected an object' };
  });
}
