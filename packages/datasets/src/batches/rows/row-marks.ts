/**
 * A mark for each row, by which its unit is known: of the row's content, or of what a field says whose it is. Marks of
 * content stay in the engine's folder, since all rows have to be read for them.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isLongNumber, noUnitInWords, readUnit } from '@murmuration/documents';
import { diskError, writeWholeFile } from '@murmuration/system';
import { scanPieceBytes } from '../../defaults.ts';
import { countUnits, type UnitCount } from '../../split/count-units.ts';
import { risingOrder } from '../../split/rising-order.ts';
import type { UnitField } from '../unit-samples.ts';
import type { BadRow, Column } from './column.ts';

export interface RowMarks {
  /** 8 bytes of each row, equal where it is of the same unit. */
  readonly marks: BigUint64Array;
  /** 8 bytes of each row's content, where that does not make its unit. */
  readonly contents?: BigUint64Array | undefined;
  /** What decides each row's side of the validation split, where that is not its mark. */
  readonly splitKeys?: BigUint64Array | undefined;
  /** Rows that are nobody's. */
  readonly bad: readonly BadRow[];
  /** Whether each row is a unit by itself, also if others have the same mark. */
  readonly areRows: boolean;
  readonly hasLongNumbers?: boolean;
}

const markBytes = 8;
/** So many pictures are looked at together. */
const rowsAtOnce = 4_096;

const markOf = (content: string | Uint8Array): Buffer => hash('sha256', content, 'buffer');

/** The mark of one of several equal rows: the first one has that of the content. */
export const markOfCopy = (mark: bigint, copy: number): bigint =>
  copy === 0 ? mark : markOf(`${mark} ${copy}`).readBigUInt64LE();

/**
 * Split keys for rows that are units, so that a common row is not held out with all its copies. Only rows of one
 * `identity` are numbered together: they are interchangeable, so one more of them moves no other row.
 */
export function splitKeysOf(
  identities: BigUint64Array,
  keysOfFirst: BigUint64Array = identities,
): BigUint64Array {
  const keys = keysOfFirst.slice();
  let [last, copy]: [bigint | undefined, number] = [undefined, 0];
  for (const row of risingOrder(identities)) {
    const identity = identities[row] as bigint;
    copy = identity === last ? copy + 1 : 0;
    last = identity;
    if (copy > 0) keys[row] = markOfCopy(identity, copy);
  }
  return keys;
}

/** What was kept of these very files. */
function keptMarks(path: string, source: string, rows: number): BigUint64Array | undefined {
  try {
    const bytes = readFileSync(path);
    const start = bytes.indexOf('\n') + 1;
    if (bytes.toString('utf8', 0, start - 1) !== source || bytes.length !== start + markBytes * rows)
      return undefined;
    return new BigUint64Array(Uint8Array.from(bytes.subarray(start)).buffer);
  } catch {
    return undefined; // There was none.
  }
}

function keepMarks(path: string, source: string, marks: BigUint64Array): void {
  const bytes = Buffer.concat([Buffer.from(`${source}\n`), new Uint8Array(marks.buffer)]);
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeWholeFile(path, bytes, { temporary: `${path}.partial`, isFlushed: false });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
}

/** By the content of rows, in all columns that tell it. `kept`: the file in which the marks stay. */
export async function markRows(columns: readonly Column[], kept: string | undefined): Promise<RowMarks> {
  const rows = columns[0]?.rows ?? 0;
  const told = columns
    .filter(({ content }) => content)
    .toSorted((left, right) => (left.input < right.input ? -1 : 1));
  const sources = told.map(({ source }) => source);
  const source = sources.includes(undefined) ? undefined : JSON.stringify(sources);
  const known = kept !== undefined && source !== undefined && keptMarks(kept, source, rows);
  if (known) return { marks: known, bad: [], areRows: true };
  const marks = new BigUint64Array(rows);
  const rowBytes = told.reduce((sum, column) => sum + column.rowBytes, 0);
  const atOnce = Math.max(1, Math.min(rowsAtOnce, Math.floor(scanPieceBytes / rowBytes)));
  for (let first = 0; first < rows; first += atOnce) {
    const count = Math.min(atOnce, rows - first);
    const contents = await Promise.all(
      told.map((column) => column.content?.(first, count) ?? new Uint8Array()),
    );
    const lengths = contents.map(({ length }) => length / count);
    const content = Buffer.alloc(lengths.reduce((sum, length) => sum + length, 0));
    for (let row = 0; row < count; row++) {
      let at = 0;
      for (const [index, length] of lengths.entries()) {
        content.set((contents[index] as Uint8Array).subarray(row * length, (row + 1) * length), at);
        at += length;
      }
      marks[first + row] = markOf(content).readBigUInt64LE();
    }
  }
  if (kept !== undefined && source !== undefined) keepMarks(kept, source, marks);
  return { marks, bad: [], areRows: true };
}

/** By what a field says of each row. `contents` are the marks of `markRows`; `rowKeys` split the rows without an owner. */
export function markOwners(
  { field, isOptional }: UnitField,
  owners: Iterable<unknown>,
  contents: BigUint64Array,
  rowKeys?: BigUint64Array,
): RowMarks {
  const splitKeys = rowKeys?.slice();
  const marks = new BigUint64Array(contents.length);
  const bad: BadRow[] = [];
  const copies = new Map<bigint, number>();
  let [row, hasLongNumbers] = [0, false];
  for (const said of owners) {
    const owner = readUnit(said);
    if (typeof owner === 'string') {
      marks[row] = markOf(`${field}=${owner}`).readBigUInt64LE();
      if (splitKeys) splitKeys[row] = marks[row] as bigint;
      hasLongNumbers ||= isLongNumber(owner);
    } else if (isOptional && owner.problem === 'empty') {
      const content = contents[row] as bigint;
      const copy = copies.get(content) ?? 0;
      copies.set(content, copy + 1);
      marks[row] = markOfCopy(content, copy);
    } else bad.push({ row, problem: `row ${row} has ${noUnitInWords(owner, field)}` });
    row++;
  }
  return { marks, contents, splitKeys, bad, areRows: false, hasLongNumbers };
}

export function countOf({ marks, bad, areRows, hasLongNumbers = false }: RowMarks): UnitCount {
  const { length } = marks;
  if (areRows) return { records: length, units: length, largest: 1, isByField: false, hasLongNumbers };
  const without = new Set(bad.map(({ row }) => row));
  return { ...countUnits(marks.filter((_, row) => !without.has(row))), isByField: true, hasLongNumbers };
}
