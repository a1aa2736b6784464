import { closeSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '@murmuration/base';
import { parseNpyDictionary } from '../../arrays/npy.ts';
import { parseNpyNames } from '../../arrays/npy-names.ts';
import { npyHeaderBytesMax, scanPieceBytes } from '../../defaults.ts';
import { DataError } from '../../errors.ts';
import type { UnitField } from '../unit-samples.ts';
import { arrayFileName, badArrayFile, openFile, readAt } from './array-files.ts';

function readHeader<Header>(path: string, parse: (bytes: Uint8Array) => Header): Header {
  const file = openFile(path);
  try {
    const head = new Uint8Array(npyHeaderBytesMax + 12);
    return parse(head.subarray(0, readAt(file, head, 0, path)));
  } catch (error) {
    throw error instanceof DataError ? badArrayFile(path, error.message, error) : error;
  } finally {
    closeSync(file);
  }
}

/** Throws `EngineError` `bad-data-path`. */
export const shapeOf = (path: string): readonly number[] => readHeader(path, parseNpyDictionary).shape;

/**
 * Whose the rows of a folder's arrays are, one after another, by the array with the field's name in any letter case:
 * `patient.npy`. Throws `EngineError` `bad-privacy` where a required one is missing, `bad-data-path` for one of
 * other rows.
 */
export function ownersIn(
  folder: string,
  { field, isOptional }: UnitField,
  rows: number,
): Iterable<unknown> | undefined {
  const wanted = arrayFileName(field);
  const alike = readdirSync(folder).filter((name) => name.toLowerCase() === wanted.toLowerCase());
  const path = join(folder, alike.includes(wanted) ? wanted : (alike.sort()[0] ?? wanted));
  // A model may have an input of that name, with many values in each row.
  if (
    isOptional &&
    (alike.length === 0 ||
      shapeOf(path)
        .slice(1)
        .some((size) => size !== 1))
  )
    return undefined;
  if (alike.length === 0)
    throw new EngineError(
      `Cannot group rows by privacy unit: ${path} does not exist. Save an array there with the unit of each row.`,
      {
        code: 'bad-privacy',
        path,
      },
    );
  return valuesIn(path, rows);
}

function* valuesIn(path: string, rows: number): Generator<unknown> {
  const names = readHeader(path, parseNpyNames);
  const file = openFile(path);
  try {
    if (names.rows !== rows)
      throw badArrayFile(
        path,
        `it has ${names.rows} rows, but the data have ${rows}. Save one privacy unit for each row.`,
      );
    const atOnce = Math.max(1, Math.floor(scanPieceBytes / names.bytes));
    for (let first = 0; first < rows; first += atOnce) {
      const bytes = new Uint8Array(Math.min(atOnce, rows - first) * names.bytes);
      if (readAt(file, bytes, names.dataAt + first * names.bytes, path) !== bytes.length)
        throw badArrayFile(path, `the file ends before its ${rows} values. Save the array again.`);
      const view = new DataView(bytes.buffer);
      for (let at = 0; at < bytes.length; at += names.bytes) yield names.read(view, at);
    }
  } finally {
    closeSync(file);
  }
}
