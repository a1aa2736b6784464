import {
  columnKeyOf,
  isParquet,
  openParquet,
  type SheetFormat,
  withShownRounding,
} from '@murmuration/documents';
import type { Cell } from './cells.ts';

function cellOf(value: unknown): Cell {
  if (typeof value === 'number') return value;
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return JSON.stringify(value.map(cellOf));
  if (value instanceof Date) return value.toJSON() ?? '';
  return (value instanceof Uint8Array ? Buffer.from(value).toString() : String(value)).trim();
}

/** Structs are no cells, so such columns are absent. So are lists, unless they are asked for by name, as labels are. */
export const parquetSheets: SheetFormat = async (source, { names, needsAll, unit }) => {
  if (!isParquet(source)) return undefined;
  const file = await openParquet(source);
  const keys = new Set(names.map(columnKeyOf));
  const flat = file.columns.filter(
    ({ element, children }) =>
      children.length === 0 ||
      ((element.converted_type ?? element.logical_type?.type) === 'LIST' &&
        keys.has(columnKeyOf(element.name))),
  );
  const header = flat.map(({ element }) => element.name);
  const columns = flat.filter(({ element }) => needsAll || keys.has(columnKeyOf(element.name)));
  const floatUnit = flat.find(
    ({ element }) => element.type === 'FLOAT' && columnKeyOf(element.name) === columnKeyOf(unit ?? ''),
  )?.element.name;
  return [
    {
      mark: '.',
      firstRow: 0,
      names: 'schema',
      async *rows() {
        yield [header];
        for await (const records of file.records(columns))
          yield records.map((stored) => {
            const record = floatUnit === undefined ? stored : withShownRounding(stored, floatUnit);
            return header.map((name) => cellOf(record[name]));
          });
      },
    },
  ];
};
