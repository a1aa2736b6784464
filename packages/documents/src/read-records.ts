/** Small files of records as they are, for whoever needs more of them than a text. */

import { jsonBytesMax } from './defaults.ts';
import { whyUnread } from './encodings/unread.ts';
import { DocumentsError, inOneLine, LeftOut, reasonOf, TooLong } from './errors.ts';
import { recordsInParquet } from './formats/parquet.ts';
import { rowsIn, unclosed } from './formats/table-rows.ts';
import { withSource } from './open-files.ts';
import { parseJson } from './parse-json.ts';
import { namedBy } from './selection/find-files.ts';
import type { SourceFile } from './source/source-file.ts';

/** An object of JSON or a row of Parquet as `value`, a row of a table as `cells`, or why it is neither. */
export type PlacedRecord =
  /** Such as `line 3`. */
  | { readonly place: string; readonly value: unknown }
  | { readonly place: string; readonly cells: readonly string[] }
  | { readonly place: string; readonly problem: string };

function parsed(place: string, json: string): PlacedRecord {
  try {
    return { place, value: parseJson(json) };
  } catch (error) {
    return { place, problem: `invalid JSON: ${inOneLine((error as Error).message)}` };
  }
}

/** What a file's records are, and the encoding that they were read in, where that was guessed. */
export interface FileRecords {
  readonly records: readonly PlacedRecord[];
  readonly guess?: string | undefined;
}

/** Text that begins like this is JSON, or wants to be. */
const beginsJson = /^\s*(\[\s*)?\{\s*"/;

/** Lines that people or programs put around JSON. */
const aroundJson = /^\s*(\/\/|#|```).*$/gm;

const listed = (values: readonly unknown[]): readonly PlacedRecord[] =>
  values.map((value, index) => ({ place: `record ${index + 1}`, value }));

const recordsOfLines = (text: string): readonly PlacedRecord[] =>
  text.split('\n').flatMap((line, index) => {
    const json = line.trim().replace(/,$/, '');
    return json === '' ? [] : [parsed(`line ${index + 1}`, json)];
  });

function recordsOfJson(text: string): readonly PlacedRecord[] {
  const whole = parsed('the file', text);
  if (!('value' in whole)) return /^\s*\[/.test(text) ? [whole] : recordsOfLines(text);
  return Array.isArray(whole.value) ? listed(whole.value) : [{ ...whole, place: 'record 1' }];
}

async function recordsOfTable(text: NonNullable<SourceFile['text']>): Promise<readonly PlacedRecord[]> {
  const rows = (await Array.fromAsync(rowsIn(text))).flat();
  return rows.flatMap((row, index): readonly PlacedRecord[] => {
    const place = `row ${index + 1}`;
    if (row === unclosed) return [{ place, problem: 'a quotation mark that is never closed' }];
    return row.some((cell) => cell.trim() !== '') ? [{ place, cells: row }] : [];
  });
}

async function recordsOf(file: SourceFile): Promise<FileRecords> {
  if (file.head.length === 0) throw new LeftOut('empty');
  const fromParquet = await recordsInParquet(file);
  if (fromParquet) return { records: listed(fromParquet) };
  if (!file.text) throw await whyUnread(file.head);
  const written = (await file.text.whole(jsonBytesMax)).toString();
  const json = written.replace(aroundJson, '');
  const records = beginsJson.test(json) ? recordsOfJson(json) : await recordsOfTable(file.text);
  return { records, guess: file.text.guess };
}

/**
 * Every record of a file of JSON, JSON lines, a table or Parquet, whatever its encoding is and whether it is packed.
 * Text of other kinds comes as a table, too. A pattern may name the file, if it matches no other. Throws
 * `DocumentsError` `no-records` for a file that has none, `too-much-text` for one that is too long.
 */
export async function readRecords(named: string): Promise<FileRecords> {
  const [first = named, ...others] = namedBy(named);
  const path = others.length > 0 ? named : first;
  try {
    return await withSource(path, recordsOf);
  } catch (cause) {
    const code = cause instanceof TooLong ? 'too-much-text' : 'no-records';
    const { reason } = reasonOf(cause);
    throw new DocumentsError(`Cannot read ${path}: ${reason}`, { code, path, reason }, { cause });
  }
}
