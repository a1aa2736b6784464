/** Tables of files and labels: with any delimiter, with names above the columns or without, written on any system. */

import { basename, join } from 'node:path';
import {
  beginsWithRecord,
  excelDelimiter,
  isPatientName,
  isSureHeader,
  rowsOfJson,
} from '@murmuration/documents';
import Papa from 'papaparse';
import { headerRowsMax, sampledRows, tableBytesMax } from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import type { Collection } from './collection.ts';
import { readText } from './read-text.ts';

type Row = readonly string[];

function rowsOf(text: string): readonly Row[] {
  if (beginsWithRecord(text)) return rowsOfJson(text);
  const [excel = '', delimiter = ''] = excelDelimiter.exec(text) ?? [];
  const { data } = Papa.parse<Row>(text.slice(excel.length), { delimiter, skipEmptyLines: 'greedy' });
  return data.map((row) => row.map((cell) => cell.trim()));
}

const partsOf = (path: string): readonly string[] =>
  path
    .normalize('NFC')
    .toLowerCase()
    .split(/[\\/]+/);

const withoutExtension = (name: string): string => name.replace(/\.[^.]+$/, '');

/**
 * Finds the file that a table means: the one whose path ends like what is written there, perhaps by another system,
 * from another folder, or without the ending `.jpg`.
 */
function createFinder(paths: readonly string[]): (written: string) => string | undefined {
  const byName = new Map<string, string[]>();
  for (const path of paths) {
    const name = partsOf(path).at(-1) as string;
    for (const key of new Set([name, withoutExtension(name)])) byName.getOrInsert(key, []).push(path);
  }
  return (written) => {
    const wanted = partsOf(written);
    const candidates = byName.get(wanted.at(-1) as string) ?? [];
    if (candidates.length < 2) return candidates[0];
    const alike = candidates.map((path) => {
      const parts = partsOf(path);
      let length = 1;
      while (length < wanted.length && parts.at(-1 - length) === wanted.at(-1 - length)) length++;
      return length;
    });
    const most = Math.max(...alike);
    return alike.indexOf(most) === alike.lastIndexOf(most) ? candidates[alike.indexOf(most)] : undefined;
  };
}

/** Names of a column with classes, the clearest first. */
const labelNames = [
  /^labels?$/i,
  /^class(es)?$/i,
  /^(class|label)[ _-]?(name|id|index)$/i,
  /^(category|target|y)$/i,
];

const isColumnName = (cell: string, unitField: string | undefined): boolean =>
  cell.toLowerCase() === unitField?.toLowerCase() ||
  labelNames.slice(0, -1).some((pattern) => pattern.test(cell));

/**
 * The column with the most files, and of several the one with the most different ones. Half of the first rows must name
 * a file, unless the table `isSure`.
 */
function fileColumnOf(
  rows: readonly Row[],
  find: (written: string) => string | undefined,
  isSure: boolean,
): number | undefined {
  const sample = isSure ? rows : rows.slice(0, sampledRows);
  const columns = Array.from(
    { length: sample.reduce((most, row) => Math.max(most, row.length), 0) },
    (_, column) => {
      const files = sample.map((row) => find(row[column] ?? '')).filter((path) => path !== undefined);
      return { column, files: files.length, different: new Set(files).size };
    },
  );
  const [best] = columns.toSorted(
    (left, right) => right.files - left.files || right.different - left.different,
  );
  return best && best.files > 0 && (isSure || 2 * best.files >= sample.length - headerRowsMax)
    ? best.column
    : undefined;
}

/** `taken`: columns that say something else. */
function labelColumnOf(header: Row, rows: readonly Row[], taken: readonly number[]): number | undefined {
  for (const pattern of labelNames) {
    const named = header.findIndex((name, column) => !taken.includes(column) && pattern.test(name));
    if (named >= 0) return named;
  }
  const width = Math.max(...rows.slice(0, sampledRows).map((row) => row.length));
  const others = Array.from({ length: width }, (_, column) => column).filter(
    (column) => !taken.includes(column) && rows.slice(0, sampledRows).some((row) => row[column]),
  );
  return others.length === 1 ? others[0] : undefined;
}

/**
 * Reads a table whose files are among `paths`, which begin at `root`. Absent where it names none of them. Throws
 * `ImagesError` `no-labels` where it does not say which column is the label.
 */
export function readTable(
  table: string,
  root: string,
  paths: readonly string[],
  unitField?: string,
): Collection | undefined {
  const rows = rowsOf(readText(table, tableBytesMax));
  const find = createFinder(paths);
  const isHeader = (row: Row): boolean => row.length > 1 && row.some((name) => isColumnName(name, unitField));
  // With differential privacy, the missing files of one unit must not decide whether the table counts.
  const files = fileColumnOf(
    rows,
    find,
    unitField !== undefined && rows.slice(0, headerRowsMax).some(isHeader),
  );
  if (files === undefined) return undefined;
  const firstFound = rows.findIndex((row) => find(row[files] ?? '') !== undefined);
  // The files of the first rows may be missing.
  const named = rows.slice(0, firstFound).findLastIndex(isHeader);
  const first = named < 0 ? firstFound : named + 1;
  const header = rows[first - 1] ?? [];
  const listed = rows.slice(first);
  const fields = named >= 0 || isSureHeader(header, listed.slice(0, sampledRows)) ? header : [];
  const unit = header.findIndex((name) => name.toLowerCase() === unitField?.toLowerCase());
  const label = labelColumnOf(header, listed, [files, unit]);
  if (label === undefined)
    throw new ImagesError(
      `${table}: cannot find the label column among ` +
        `${fields.join(', ') || `${listed[0]?.length} unnamed columns`}. ` +
        'Name it "label", or keep only one column besides the file names.',
      { code: 'no-labels', table },
    );
  const found = listed.map((row) => {
    const written = row[files] ?? '';
    return join(root, find(written) ?? written);
  });
  const patient = fields.findIndex((name, at) => at !== files && at !== label && isPatientName(name));
  const patients =
    patient < 0
      ? undefined
      : { column: fields[patient] as string, ids: listed.map((row) => row[patient] ?? '') };
  const nameOf = (index: number): string => found[index] as string;
  return {
    labels: listed.map((row) => row[label] ?? ''),
    pictureAt: nameOf,
    nameOf,
    withoutLabel: `no label in ${basename(table)}`,
    table: { fields, patients, units: unit < 0 ? undefined : listed.map((row) => row[unit] ?? '') },
  };
}
