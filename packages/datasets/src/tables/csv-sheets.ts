import {
  countNames,
  delimiterOf,
  delimiters,
  excelDelimiter,
  rowsIn,
  type SheetFormat,
  unclosed,
  type WantedColumns,
} from '@murmuration/documents';
import Papa from 'papaparse';
import { tableHeaderRowMax } from '../defaults.ts';

/** Without the spaces around it, and the `="007"` with which exports keep leading zeros. */
function bare(cell: string): string {
  const text = cell.trim();
  return text.endsWith('"') ? text.replace(/^=?"([^"]*)"$/, '$1') : text;
}

/** The delimiter that splits a line into most of the wanted names, so that the header alone decides. */
function delimiterByHeader(beginning: string, { names, unit }: WantedColumns): string | undefined {
  const candidates = delimiters.flatMap((delimiter) =>
    Papa.parse<string[]>(beginning, { delimiter, preview: tableHeaderRowMax })
      .data.filter((row) => row.length > 1)
      .map((row) => ({ delimiter, row, count: countNames(row.map(bare), names) })),
  );
  const [best] = candidates.sort((one, other) => other.count - one.count);
  if (!best?.count) return undefined;
  const { delimiter, row } = best;
  const quoted = unit === undefined ? beginning : row.join(delimiter);
  const isSpaced = row.slice(1).every((name) => name.startsWith(' ')) && quoted.includes(`${delimiter} "`);
  return isSpaced ? `${delimiter} ` : delimiter;
}

export const csvSheets: SheetFormat = async ({ text }, wanted) => {
  if (!text) return undefined;
  const [, declared] = excelDelimiter.exec(text.beginning) ?? [];
  const delimiter = declared ?? delimiterByHeader(text.beginning, wanted) ?? delimiterOf(text.beginning, {});
  return [
    {
      mark: delimiter.startsWith(';') ? ',' : '.',
      firstRow: 1,
      async *rows() {
        for await (const rows of rowsIn(text, { delimiter, isPrivate: wanted.unit !== undefined }))
          yield rows.map((row) => (row === unclosed ? row : row.map(bare)));
      },
    },
  ];
};
