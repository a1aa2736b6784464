/** Several labels for a record, with a column of yes and no for each. */
import { type ClassMap, foldName } from '@murmuration/base';
import type { Cells } from '@murmuration/documents';
import { type Cell, isMissing } from './cells.ts';
import { readRows } from './read-rows.ts';

const flags: ReadonlyMap<string, boolean> = new Map([
  ...['1', '1.0', 'true', 'yes', 'y', 'x'].map((word) => [word, true] as const),
  ...['0', '0.0', 'false', 'no', 'n', ''].map((word) => [word, false] as const),
]);

const flagOf = (cell: Cell | undefined): boolean | undefined => flags.get(foldName(String(cell ?? '')));

/** A site's column for each label: the one that `--map-class COLUMN=LABEL` names, or the label's own. */
export const flagColumnsOf = (labels: readonly string[], map: ClassMap = {}): readonly string[] =>
  labels.flatMap((label) => {
    const mapped = Object.keys(map).filter((column) => foldName(map[column] as string) === foldName(label));
    return mapped.length > 0 ? mapped : [label];
  });

/** The cells of a row's label `columns` as one cell that lists them, or the first that is neither yes nor no. */
export function listOfFlags(
  columns: readonly string[],
  cells: Cells,
): string | { column: string; cell: Cell } {
  const at = cells.findIndex((cell) => flagOf(cell) === undefined);
  if (at >= 0) return { column: columns[at] as string, cell: cells[at] as Cell };
  return cells.every((cell) => cell === '')
    ? ''
    : JSON.stringify(columns.filter((_, at) => flagOf(cells[at])));
}

/** Whether most cells of each column are yes or no. Throws as `readRows`. */
export async function areFlagColumns(paths: readonly string[], names: readonly string[]): Promise<boolean> {
  const balances = names.map(() => 0);
  await readRows(paths, { names, reading: 2 }, ({ indexOf }) => {
    const positions = names.map(indexOf);
    return {
      row(cells) {
        for (const [index, at] of positions.entries())
          if (!isMissing(cells[at] ?? ''))
            (balances[index] as number) += flagOf(cells[at]) === undefined ? -1 : 1;
      },
    };
  });
  return balances.every((balance) => balance >= 0);
}
