import { EngineError } from '@murmuration/base';
import { heldOutShare } from '../../defaults.ts';
import type { RowSplit } from '../../sampling/rows.ts';
import { risingOnce } from '../../split/rising-once.ts';
import { risingOrder } from '../../split/rising-order.ts';
import { createDraw } from '../../split/split.ts';
import type { UnitData } from '../unit-samples.ts';
import { type Rows, readRow } from './column.ts';
import { markOfCopy, type RowMarks } from './row-marks.ts';

/** Rows by their units, each of which is on one side as a whole. */
export interface RowUnits extends RowSplit {
  /** Of the units to train on: rising. */
  readonly marks: BigUint64Array;
  /** The same of the rows themselves; `marks` where each is a unit, or nobody asked for more. */
  readonly contents: BigUint64Array;
  /** Where the rows of each begin among those to train on; after them their number. */
  readonly begins: Uint32Array;
  /** The mark of each row's unit, in the order of `rowOf`. */
  rowMarks(): BigUint64Array;
}

/** Rows whose marks rise, and where each mark begins. */
interface Grouped extends Pick<RowUnits, 'marks' | 'begins'> {
  readonly rows: Uint32Array;
}

function group(rows: Uint32Array, marks: BigUint64Array): Grouped {
  const order = risingOrder(marks);
  const found = new BigUint64Array(rows.length);
  const begins = new Uint32Array(rows.length + 1);
  let count = 0;
  order.forEach((index, place) => {
    const mark = marks[index] as bigint;
    if (count > 0 && found[count - 1] === mark) return;
    found[count] = mark;
    begins[count++] = place;
  });
  begins[count] = rows.length;
  return {
    rows: order.map((index) => rows[index] as number),
    marks: found.subarray(0, count),
    begins: begins.subarray(0, count + 1),
  };
}

/** Gives each of several equal rows a mark of its own: one more of them changes none of the others. */
function groupRows(rows: Uint32Array, marks: BigUint64Array): Grouped {
  const grouped = group(rows, marks);
  const { begins } = grouped;
  if (grouped.marks.length === rows.length) return grouped;
  const own = new BigUint64Array(rows.length);
  grouped.marks.forEach((mark, index) => {
    const begin = begins[index] as number;
    for (let at = begin; at < (begins[index + 1] as number); at++) own[at] = markOfCopy(mark, at - begin);
  });
  return group(grouped.rows, own);
}

const marksOf = (rows: Uint32Array, marks: BigUint64Array): BigUint64Array =>
  new BigUint64Array(rows.length).map((_, index) => marks[rows[index] as number] as bigint);

const marksByRow = ({ marks, begins }: Grouped): bigint[] =>
  [...marks].flatMap((mark, at) => Array((begins[at + 1] as number) - (begins[at] as number)).fill(mark));

/** Decides for each unit by its key and the seed alone whether it is held out. Rows that are `bad` are on no side. */
export function splitByUnits(
  { marks, contents, areRows, splitKeys = marks }: RowMarks,
  { seed, bad }: { readonly seed: string; readonly bad: ReadonlySet<number> },
): RowUnits {
  const drawOf = createDraw(seed);
  const bytes = new Uint8Array(splitKeys.buffer, splitKeys.byteOffset, splitKeys.byteLength);
  const isHeldOut = (row: number): boolean => drawOf(bytes, 8 * row, 8 * row + 8) < heldOutShare;
  const side = (isWanted: (row: number) => boolean): Grouped => {
    const rows = new Uint32Array(marks.length)
      .map((_, row) => row)
      .filter((row) => !bad.has(row) && isWanted(row));
    const own = marksOf(rows, marks);
    return areRows ? groupRows(rows, own) : group(rows, own);
  };
  const validation = side(isHeldOut);
  const heldOut = validation.rows;
  const training = side((row) => !isHeldOut(row));
  return {
    training: training.rows.length,
    heldOut: heldOut.length,
    rowOf: (index) =>
      (index < heldOut.length ? heldOut[index] : training.rows[index - heldOut.length]) as number,
    marks: training.marks,
    contents: contents ? risingOnce(marksOf(training.rows, contents)) : training.marks,
    begins: training.begins,
    rowMarks: () => BigUint64Array.from([validation, training].flatMap(marksByRow)),
  };
}

/** One random row of a unit. */
export function sampleUnits(
  { columns, bad }: Rows,
  { heldOut, rowOf, marks, contents, begins, rowMarks }: RowUnits,
): UnitData {
  return {
    count: marks.length,
    marks,
    contents,
    allMarks: risingOnce(rowMarks()),
    async fill(unit, inputs, place, random) {
      const begin = begins[unit] as number;
      const count = (begins[unit + 1] as number) - begin;
      const first = Math.floor(random() * count);
      let problem: string | undefined;
      // Where a row turns out to be bad, the unit has the next one.
      for (let tries = 0; tries < count; tries++) {
        const row = rowOf(heldOut + begin + ((first + tries) % count));
        if (bad.has(row)) continue;
        problem = await readRow(columns, row, inputs, place);
        if (problem === undefined) return;
        bad.add(row);
      }
      throw new EngineError(problem ?? `Privacy unit ${unit} has no readable row.`, {
        code: 'bad-samples',
        unit,
      });
    },
  };
}
