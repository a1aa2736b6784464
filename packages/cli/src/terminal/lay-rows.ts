import type { StatusRow } from '../words/status-rows.ts';
import { printable, textWidth } from '../words/text-width.ts';

const separator = ' · ';
const nameWidth = 10;

/** Rows as lines of at most so many columns: what does not fit beside its row's name goes below it. */
export const layRows = (rows: readonly StatusRow[], columns: number): readonly string[] =>
  rows.flatMap(({ name, parts }) => {
    const lines: string[] = [];
    let line = name.padEnd(nameWidth);
    let isEmpty = true;
    for (const part of parts) {
      const longer = isEmpty ? line + part : line + separator + part;
      if (isEmpty || textWidth(longer) <= columns) line = longer;
      else {
        lines.push(line);
        line = ' '.repeat(nameWidth) + part;
      }
      isEmpty = false;
    }
    return [...lines, line];
  });

export function printRows(rows: readonly StatusRow[]): void {
  for (const line of layRows(rows, (process.stdout.columns ?? 80) - 1)) console.log(printable(line));
}
