import { type ClassMap, namesInWords, type TableLabel } from '@murmuration/base';
import type { TableReading } from '@murmuration/base/internal';
import { type Cell, categoryIndexer } from './cells.ts';
import { type Encoding, numberReader, RowValues } from './encodings.ts';

/** Returns a function from a local label to the name that `--map-class` gives it, or to itself. */
export function classRenamer(map: ClassMap = {}): (cell: Cell) => Cell {
  const names = Object.values(map);
  if (names.length === 0) return (cell) => cell;
  const indexOf = categoryIndexer(Object.keys(map));
  return (cell) => names[indexOf(cell) ?? -1] ?? cell;
}

/** The input `targets`: the index of a class as int64 [batch], or a scaled number as float32 [batch, 1]. */
export function labelEncodingOf(label: TableLabel, classMap?: ClassMap, reading?: TableReading): Encoding {
  const values = new RowValues();
  if ('classes' in label) {
    const [indexOf, renamed] = [categoryIndexer(label.classes, reading), classRenamer(classMap)];
    return {
      values,
      expected: `one of the run's classes (${namesInWords(label.classes)})`,
      set(row, cell) {
        const index = indexOf(renamed(cell));
        values.set(row, index ?? 0);
        return index !== undefined;
      },
      parts: [
        {
          input: 'targets',
          type: 'int64',
          write(row, target, at) {
            target[at] = BigInt(values.get(row));
          },
        },
      ],
    };
  }
  const read = numberReader(label, reading);
  return {
    values,
    expected: 'a number',
    set(row, cell, notation) {
      values.set(row, ((read(cell, notation) ?? Number.NaN) - label.center) / label.scale);
      return Number.isFinite(values.get(row));
    },
    parts: [
      {
        input: 'targets',
        type: 'float32',
        width: 1,
        write(row, target, at) {
          target[at] = values.get(row);
        },
      },
    ],
  };
}
