import {
  applicableMap,
  type ClassMap,
  isNeutralClass,
  namesInWords,
  type Scaling,
  type TableLabel,
  type TableReading,
} from '@murmuration/base';
import { labelsIn } from '@murmuration/documents';
import { type Cell, categoryIndexer } from './cells.ts';
import { type Encoding, type InputPart, numberReader, RowValues } from './encodings.ts';

/** Returns a function from a local label to the name that `--map-class` gives it, or to itself. */
export function classRenamer(map: ClassMap = {}): (cell: Cell) => Cell {
  const names = Object.values(map);
  if (names.length === 0) return (cell) => cell;
  const indexOf = categoryIndexer(Object.keys(map));
  return (cell) => names[indexOf(cell) ?? -1] ?? cell;
}

const numberPart = (input: string, values: RowValues): InputPart => ({
  input,
  type: 'float32',
  width: 1,
  write(row, target, at) {
    target[at] = values.get(row);
  },
});

/** Returns a function from a cell to the indices of the classes that it lists, and to its other labels. */
export function listReader(
  classes: readonly string[],
  classMap: ClassMap | undefined,
  reading: TableReading,
): (cell: Cell) => { readonly indices: readonly number[]; readonly unknown: readonly string[] } {
  const [indexer, renamed] = [
    categoryIndexer(classes, reading),
    classRenamer(applicableMap(classes, classMap)),
  ];
  const indexOf = (name: string): number | undefined => indexer(renamed(name));
  return (cell) => {
    const names = labelsIn(cell, (name) => indexOf(name) !== undefined);
    return {
      indices: [...new Set(names.flatMap((name) => indexOf(name) ?? []))].sort((one, other) => one - other),
      unknown: names.filter((name) => indexOf(name) === undefined),
    };
  };
}

/** A row's value numbers its combination of labels, so that the split is stratified by it. An empty cell has no label. */
function listEncodingOf(classes: readonly string[], classMap?: ClassMap, reading?: TableReading): Encoding {
  const read = listReader(classes, classMap, reading);
  const values = new RowValues();
  const numbers = new Map<string, number>();
  const combinations: (readonly number[])[] = [];
  return {
    values,
    expected: `some of the run's labels (${namesInWords(classes)})`,
    set(row, cell) {
      const { indices, unknown } = read(cell);
      if (unknown.length > 0) return false;
      if (!numbers.has(`${indices}`)) numbers.set(`${indices}`, combinations.push(indices) - 1);
      values.set(row, numbers.get(`${indices}`) as number);
      return true;
    },
    parts: [
      {
        input: 'targets',
        type: 'float32',
        width: classes.length,
        write(row, target, at) {
          (target as Float32Array).fill(0, at, at + classes.length);
          for (const index of combinations[values.get(row)] ?? []) target[at + index] = 1;
        },
      },
    ],
  };
}

/**
 * The input `targets`: the index of a class as int64 [batch], a scaled number as float32 [batch, 1], or 0 and 1 for several
 * labels as float32 [batch, classes].
 */
export function labelEncodingOf(label: TableLabel, classMap?: ClassMap, reading?: TableReading): Encoding {
  if ('multiLabel' in label) return listEncodingOf(label.classes, classMap, reading);
  const values = new RowValues();
  if ('classes' in label) {
    const [indexOf, renamed] = [
      categoryIndexer(label.classes, reading),
      classRenamer(applicableMap(label.classes, classMap)),
    ];
    return {
      values,
      expected: `one of the run's classes (${namesInWords(label.classes)})`,
      set(row, cell) {
        const name = renamed(cell);
        // A map of the rare code 250.10 also matches the class 250.1.
        const isOwn =
          reading &&
          isNeutralClass(String(name)) &&
          label.classes.includes(String(cell)) &&
          !classMap?.[cell];
        const index = indexOf(isOwn ? cell : name);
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
    parts: [numberPart('targets', values)],
  };
}

/** The input `durations` of a survival model: the time to the event or to censoring, as float32 [batch, 1]. */
export function durationEncodingOf(duration: Scaling, reading: TableReading): Encoding {
  const read = numberReader(duration, reading);
  const values = new RowValues();
  return {
    expected: 'a duration of 0 or more',
    set(row, cell, notation) {
      values.set(row, read(cell, notation) ?? Number.NaN);
      return Number.isFinite(values.get(row)) && values.get(row) >= 0;
    },
    parts: [numberPart('durations', values)],
  };
}
