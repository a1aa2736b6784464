/** Folders of `.npy` files, one per input of a model, whose rows are read, and checked, when they are needed. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import { diskError, readInto } from '@murmuration/system';
import {
  type ArrayType,
  type NpyHeader,
  parseNpyHeader,
  type StoredType,
  valueBytes,
} from '../../arrays/npy.ts';
import { npyHeaderBytesMax, scannedBytesMax, scanPieceBytes } from '../../defaults.ts';
import { DataError } from '../../errors.ts';
import { isFolder } from '../../images/find-pictures.ts';
import { arrayTypeOf, createInput, type InputArray } from '../inputs.ts';
import type { ValueRule, ValueRules } from '../value-rules.ts';
import type { BadRow, Column } from './column.ts';

/**
 * An open file. `read` throws `EngineError` `bad-samples`, `bad-data-path`; `scan` reads the first rows for their
 * checks alone, as many as `scannedBytesMax` allows.
 */
export interface ArrayFile extends Column {
  scan(countMax: number): readonly BadRow[];
  close(): void;
}

export const badArrayFile = (path: string, problem: string, cause?: unknown): EngineError =>
  new EngineError(`Cannot use ${path}: ${problem}`, { code: 'bad-data-path', path }, { cause });

/** Types of values that a graph's type may be made of. Only float32 loses something: it rounds, as NumPy does. */
const sourcesOf: Readonly<Record<ArrayType, readonly StoredType[]>> = {
  float32: ['float32', 'float64', 'uint8', 'int32', 'int64'],
  int64: ['int64', 'int32', 'uint8'],
  int32: ['int32', 'uint8'],
  uint8: ['uint8'],
  bool: ['bool', 'uint8'],
};

/** Fills `bytes` from a place in the file on, as far as it goes; gives how far that was. */
export function readAt(file: number, bytes: Uint8Array, position: number, path: string): number {
  try {
    return readInto(file, bytes, position);
  } catch (error) {
    throw diskError(error, 'read', path);
  }
}

/** Values as they lie in a file. */
type StoredArray = InputArray | Float64Array;

const views: Readonly<Record<StoredType, new (buffer: ArrayBuffer) => StoredArray>> = {
  float32: Float32Array,
  float64: Float64Array,
  int64: BigInt64Array,
  int32: Int32Array,
  uint8: Uint8Array,
  bool: Uint8Array,
};

/** Copies values; between integers of different width, or into floats, one by one. Of truth values all but 0 are 1. */
function convert(from: StoredArray, to: InputArray, at: number, type: ArrayType): void {
  if (to instanceof BigInt64Array)
    for (let i = 0; i < from.length; i++) to[at + i] = BigInt(from[i] as number | bigint);
  else if (type === 'bool') for (let i = 0; i < from.length; i++) to[at + i] = Number(from[i] !== 0);
  else for (let i = 0; i < from.length; i++) to[at + i] = Number(from[i]);
}

export function openFile(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw code === 'ENOENT'
      ? badArrayFile(path, 'the file does not exist. Provide one .npy file for each model input.', error)
      : diskError(error, 'read', path);
  }
}

/** How to write an array of a type that an input takes. */
const remedy = (type: ArrayType): string =>
  `The input accepts ${sourcesOf[type].join(', ')}. Save the array with .astype(np.${type}).`;

function readHeader(file: number, path: string, type: ArrayType): NpyHeader {
  const head = new Uint8Array(npyHeaderBytesMax + 12);
  try {
    const header = parseNpyHeader(head.subarray(0, readAt(file, head, 0, path)));
    if (!sourcesOf[type].includes(header.type))
      throw badArrayFile(
        path,
        `the array is ${header.type}, but the model input is ${type}. ${remedy(type)}`,
      );
    return header;
  } catch (error) {
    if (!(error instanceof DataError)) throw error;
    const isOfAnotherType = error.facts.description !== undefined;
    throw badArrayFile(
      path,
      isOfAnotherType ? `${error.message.replace(/\.$/, '')}. ${remedy(type)}` : error.message,
      error,
    );
  }
}

/** The header and the first rows. */
function beginningOf(file: number, path: string): Buffer {
  const bytes = Buffer.alloc(2 ** 16);
  return bytes.subarray(0, readAt(file, bytes, 0, path));
}

/** What a file is opened for. */
interface Wanted {
  readonly input: string;
  readonly type: ArrayType;
  /** Absent where every value will do. */
  readonly rule: ValueRule | undefined;
}

function openArray(path: string, { input, type, rule: wanted }: Wanted): ArrayFile {
  const file = openFile(path);
  try {
    const header = readHeader(file, path, type);
    const rule = type === 'float32' && !header.type.startsWith('float') ? undefined : wanted;
    const [rows = 0, ...sample] = header.shape;
    const values = sample.reduce((product, size) => product * size, 1);
    const rowBytes = values * valueBytes[header.type];
    const { size, mtimeMs } = fstatSync(file);
    if (rows * rowBytes === 0)
      throw badArrayFile(path, `the array is empty (shape [${header.shape}]). Save at least one sample.`);
    if (size !== header.dataAt + rows * rowBytes)
      throw badArrayFile(
        path,
        `the file has ${size} bytes, but ${header.type} [${header.shape}] needs ` +
          `${header.dataAt + rows * rowBytes}. Save the array again.`,
      );
    const row = new Uint8Array(rowBytes);
    const beginning = beginningOf(file, path);

    /** The first of some values that breaks the rule; those from `at` on are of the row `first` and the next ones. */
    function badRowIn(target: InputArray, first: number, at: number, end: number): BadRow | undefined {
      const wrong = rule?.firstWrong(target, at, end) ?? -1;
      if (!rule || wrong < 0) return undefined;
      const row = first + Math.floor((wrong - at) / values);
      const problem = `${path}: input ${input}, row ${row}: expected ${rule.expected}, got ${target[wrong]}`;
      return { row, problem };
    }

    /** Rows that fill `bytes`. */
    function readRows(first: number, bytes: Uint8Array<ArrayBuffer>, target: InputArray, at: number): void {
      const read = readAt(file, bytes, header.dataAt + first * rowBytes, path);
      if (read !== bytes.length)
        throw badArrayFile(
          path,
          `only ${read} of ${bytes.length} bytes could be read from row ${first}. ` +
            'Check whether the file was truncated.',
        );
      // Other rows, written into the open file, have passed no check: they may be protected.
      const now = fstatSync(file).mtimeMs === mtimeMs ? undefined : beginningOf(file, path);
      if (now && !now.equals(beginning.subarray(0, now.length)))
        throw badArrayFile(path, 'the file was overwritten while it was being read. Try again.');
      const stored = new views[header.type](bytes.buffer);
      if (header.type === type && type !== 'bool') target.set(stored as never, at);
      else convert(stored, target, at, type);
    }

    return {
      input,
      type,
      rows,
      sample,
      rowBytes,
      source: [path, size, mtimeMs].join(' '),
      content(first, count) {
        const bytes = new Uint8Array(count * rowBytes);
        readAt(file, bytes, header.dataAt + first * rowBytes, path);
        return bytes;
      },
      read(index, target, at) {
        try {
          readRows(index, row, target, at);
        } catch (error) {
          // The file changed, or its disk went away, since it was opened.
          if (!(error instanceof EngineError)) throw error;
          throw new EngineError(
            error.message,
            { code: 'bad-samples', path, input, row: index },
            { cause: error },
          );
        }
        const bad = badRowIn(target, index, at, at + values);
        if (bad) throw new EngineError(bad.problem, { code: 'bad-samples', path, input, row: index });
      },
      scan(countMax) {
        const found: BadRow[] = [];
        if (!rule) return found;
        const perPiece = Math.max(1, Math.floor(scanPieceBytes / rowBytes));
        const last = Math.min(rows, Math.floor(scannedBytesMax / rowBytes));
        const { data } = createInput(type, [Math.min(perPiece, rows), ...sample]);
        for (let first = 0; first < last; first += perPiece) {
          const count = Math.min(perPiece, rows - first);
          readRows(first, new Uint8Array(count * rowBytes), data, 0);
          for (let next = 0; next < count;) {
            const bad = badRowIn(data, first + next, next * values, count * values);
            if (!bad) break;
            found.push(bad);
            if (found.length > countMax) return found;
            next = bad.row - first + 1;
          }
        }
        return found;
      },
      close: () => closeSync(file),
    };
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

/** A file's name for an input: what file systems do not take, or would take for a path, becomes `_`. */
export const arrayFileName = (input: string): string => `${input.replace(/[^A-Za-z0-9._-]/g, '_')}.npy`;

/**
 * Opens a folder's files, one for each input, all of as many rows, each value by its input's rule. They stay open until
 * `close`. Throws `EngineError` `bad-data-path` for a missing file, one of another format, type or size, or of other
 * rows; `bad-graph` for inputs that cannot be fed from arrays.
 */
export function openArrays(
  folder: string,
  inputs: readonly ValueInfo[],
  rules: ValueRules = new Map(),
): readonly ArrayFile[] {
  if (!isFolder(folder))
    throw badArrayFile(folder, 'it is not a folder. Pass a folder with one .npy file for each model input.');
  const names = inputs.map(({ name }) => arrayFileName(name));
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined || inputs.length === 0)
    throw new EngineError(
      twice === undefined
        ? 'Cannot read arrays: the model has no data inputs.'
        : `Cannot read arrays: two model inputs map to the file ${twice}. ` +
            'Rename one input and export the model again.',
      { code: 'bad-graph' },
    );
  const files: ArrayFile[] = [];
  try {
    inputs.forEach((input, index) => {
      const { name } = input;
      const type = arrayTypeOf(input);
      files.push(
        openArray(join(folder, names[index] as string), { input: name, type, rule: rules.get(name) }),
      );
    });
    const [first] = files;
    const other = files.find(({ rows }) => rows !== first?.rows);
    if (first && other)
      throw badArrayFile(
        folder,
        `the arrays differ in length (${first.input} has ${first.rows} rows, ${other.input} has ` +
          `${other.rows}). Save the same number of rows in each file.`,
      );
    return files;
  } catch (error) {
    for (const file of files) file.close();
    throw error;
  }
}
