/** Whether files that all peers may know, such as an example table, were taken from private data. */
import { realpathSync } from 'node:fs';
import type { DataSettings } from '@murmuration/base';
import { type Cells, columnKeyOf, findFiles, readUnit } from '@murmuration/documents';
import { pathKeys } from '@murmuration/system';
import { sketchMatch, sketchSizes } from '../defaults.ts';
import { isIndexName } from '../tables/column-names.ts';
import { type RowTaker, readRows, type TableHeader, tableFilesIn } from '../tables/read-rows.ts';
import { sketchData } from './sketch-data.ts';
import { keyAt, type Table, tablesIn } from './sketch-table.ts';

/** Made-up people are numbered 1, 2, 3, and so may real ones be. */
function areSerial(ids: ReadonlySet<string>): boolean {
  const numbers = Float64Array.from(ids, (id) => Number(/\d+/.exec(id)?.[0])).sort();
  return (numbers.at(-1) as number) - (numbers[0] as number) < 2 * ids.size;
}

/** Counts the rows and people of an example in all rows of the data, by the columns that both have. */
class ExampleSearch {
  readonly #example: Table;
  readonly #unit: string | undefined;
  readonly #ids: ReadonlySet<string>;
  readonly #foundIds = new Set<string>();
  /** How often the data have each row, and each decoy: a row with the first half of another. */
  readonly #counts: Uint32Array;

  constructor(example: Table, unit: string | undefined) {
    this.#example = example;
    this.#unit = unit === undefined ? undefined : columnKeyOf(unit);
    const at = example.names.findIndex((name) => columnKeyOf(name) === this.#unit);
    this.#ids = new Set(
      example.rows.map((cells) => readUnit(cells[at] ?? '')).filter((id) => typeof id === 'string'),
    );
    this.#counts = new Uint32Array(2 * example.rows.length);
  }

  takerOf(header: TableHeader): RowTaker {
    const { names, rows } = this.#example;
    const [ours, theirs] = [names.map(columnKeyOf), header.names.map(columnKeyOf)];
    const common = ours.filter((name) => theirs.includes(name) && name !== this.#unit && !isIndexName(name));
    const [here, there] = [
      common.map((name) => ours.indexOf(name)),
      common.map((name) => theirs.indexOf(name)),
    ];
    const keyOf = (places: readonly number[], cells: Cells, other = cells): string =>
      places.map((at, index) => keyAt(index < places.length / 2 ? other : cells, at)).join('\n');
    const keys = [
      ...rows.map((cells) => keyOf(here, cells)),
      ...rows.map((cells, row) => keyOf(here, cells, rows.at(row - 1))),
    ];
    const places = Map.groupBy(keys.keys(), (place) => keys[place]);
    const unitAt = this.#unit === undefined ? -1 : theirs.indexOf(this.#unit);
    return {
      row: (cells) => {
        const key = keyOf(there, cells);
        for (const place of places.get(key) ?? [])
          if (++(this.#counts[place] as number) > 1) places.delete(key);
        const id = readUnit(cells[unitAt] ?? '');
        if (typeof id === 'string' && this.#ids.has(id)) this.#foundIds.add(id);
      },
    };
  }

  get isFound(): boolean {
    const { length } = this.#example.rows;
    const { hashesMin, exampleOdds } = sketchMatch;
    const found = this.#counts.subarray(0, length).filter((count) => count === 1).length;
    const byChance = this.#counts.filter((count) => count > 0).length - found;
    if (found > 0 && found >= Math.min(length, hashesMin) + exampleOdds * byChance) return true;
    return exampleOdds * this.#foundIds.size > this.#ids.size && !areSerial(this.#ids);
  }
}

const realFilesIn = (paths: readonly string[]): ReadonlySet<string> =>
  new Set(
    findFiles(paths)
      .files.map((file) => realpathSync(typeof file === 'object' && 'path' in file ? file.path : file))
      .map(pathKeys()),
  );

/** `unit` is the column that identifies a person. Throws `DocumentsError` for paths that do not exist. */
export async function sharesRecords(
  examples: readonly string[],
  data: readonly string[],
  { unit, ...settings }: DataSettings & { readonly unit?: string | undefined },
): Promise<boolean> {
  if (!realFilesIn(examples).isDisjointFrom(realFilesIn(data))) return true;
  const { stored } = await sketchData(data, settings);
  if ((await sketchData(examples, settings)).fileSharing(stored) !== undefined) return true;
  const [file] = tableFilesIn(examples);
  for (const table of file === undefined ? [] : await tablesIn(String(file), sketchSizes.cellsMax)) {
    const search = new ExampleSearch(table, unit);
    // Training reports the tables that cannot be read.
    for (const each of tableFilesIn(data))
      await readRows([String(each)], { names: [], needsAll: true, everySheet: true }, (header) =>
        search.takerOf(header),
      ).catch(() => {});
    if (search.isFound) return true;
  }
  return false;
}
