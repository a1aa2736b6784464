import type { Cells } from '@murmuration/documents';
import { sketchSizes } from '../defaults.ts';
import { categoryKeyOf, isMissing } from '../tables/cells.ts';
import { isIndexName } from '../tables/column-names.ts';
import { readRows } from '../tables/read-rows.ts';
import { markOfKeys } from '../tables/row-hashes.ts';
import { hashOf, type Sketch, sumOf } from './sketch.ts';

export interface Table {
  readonly names: readonly string[];
  readonly rows: Cells[];
}

/** The first rows of each sheet of a file, as far as it can be read. */
export async function tablesIn(file: string, cellsMax: number): Promise<readonly Table[]> {
  const tables: Table[] = [];
  let cells = 0;
  function count(more: number): void {
    cells += more;
    if (cells >= cellsMax) throw new RangeError('enough rows');
  }
  await readRows([file], { names: [], needsAll: true, everySheet: true, isSampled: true }, ({ names }) => {
    const rows: Cells[] = [];
    tables.push({ names, rows });
    return {
      malformed: () => count(names.length),
      row(row) {
        rows.push(row);
        count(
          row.reduce<number>(
            (sum, cell) => sum + Math.floor(String(cell).length / sketchSizes.cellLength),
            names.length,
          ),
        );
      },
    };
  }).catch(() => {});
  return tables;
}

/** `undefined` for a missing value. */
type Key = string | undefined;

export function keyAt(cells: Cells, at: number): Key {
  const cell = cells[at] ?? '';
  return isMissing(cell) ? undefined : categoryKeyOf(cell);
}

function countsOf(column: readonly Key[]): ReadonlyMap<Key, number> {
  const counts = new Map<Key, number>();
  for (const key of column) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

/** Unrelated tables have equal columns of serial numbers, dates or balanced groups. */
const isMeasured = (counts: ReadonlyMap<Key, number>): boolean =>
  counts.size >= sketchSizes.valuesMin &&
  (new Set(counts.values()).size > 2 || counts.keys().some((key) => Math.abs(Number(key) % 1) > 0));

function sequencesOf(marks: readonly bigint[]): readonly bigint[] {
  const { sequenceRows, sequenceVarietyMin } = sketchSizes;
  const changes = BigUint64Array.from(marks.filter((mark, row) => mark !== marks[row - 1]));
  const sequences: bigint[] = [];
  for (let end = sequenceRows; end <= changes.length; end++) {
    const rows = changes.slice(end - sequenceRows, end);
    if (new Set(rows).size >= sequenceVarietyMin) sequences.push(hashOf(new Uint8Array(rows.buffer)));
  }
  return sequences;
}

export function sketchTable(sketch: Sketch, file: string, { names, rows }: Table): void {
  const columns = names.flatMap((name, at) =>
    isIndexName(name) ? [] : [rows.map((cells) => keyAt(cells, at))],
  );
  if (columns.length < 2) return;
  const counts = columns.map(countsOf);
  const sizes = counts.map(({ size }) => size);
  const mostVaried = sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b)));
  const markOf = (row: number, other: number): bigint =>
    markOfKeys(columns.flatMap((column, at) => column[at === mostVaried ? other : row] ?? []));
  const marks = rows.map((_, row) => markOf(row, row));
  for (const [row, mark] of marks.entries())
    sketch.decoys.set(mark, markOf(row, Number(mark % BigInt(rows.length))));
  const histograms = counts.map((each) => hashOf(Array.from(each, String).sort().join('\n')));
  sketch.add('rows', file, marks);
  sketch.add('sequences', file, sequencesOf(marks));
  sketch.add(
    'columns',
    file,
    histograms.filter((_, at) => isMeasured(counts[at] as ReadonlyMap<Key, number>)),
  );
  if (new Set(marks).size >= sketchSizes.sequenceVarietyMin)
    sketch.add('tables', file, [sumOf([...marks, ...histograms])]);
}
