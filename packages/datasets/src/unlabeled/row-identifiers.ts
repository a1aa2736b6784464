/** What tells people which row of a table a prediction belongs to. */
import { EngineError, namesInWords } from '@murmuration/base';
import { type Cells, countNames } from '@murmuration/documents';
import { isIdentifierName } from '../tables/column-names.ts';
import type { TableHeader } from '../tables/read-rows.ts';

export interface RowIdentifiers {
  readonly names: readonly string[];
  /** Throws `EngineError` `bad-data-path` if the table lacks a column. */
  in(header: TableHeader): (cells: Cells, row: number) => readonly string[];
}

export interface IdentifierChoice {
  /** The columns, if they are not to be detected. */
  readonly ids?: readonly string[] | undefined;
  /** The run's features and label. */
  readonly used: readonly string[];
  /** Columns that are known to identify a person, if the table has them. */
  readonly known: readonly string[];
  /** Whether there may be other files or sheets. */
  readonly needsSource: boolean;
}

/** Chooses by the first table. An unused first column is often an identifier, but only the row number surely is. */
export function rowIdentifiersOf(
  first: TableHeader,
  { ids, used, known, needsSource }: IdentifierChoice,
): RowIdentifiers {
  const isSure = (name: string): boolean => isIdentifierName(name) || countNames(known, [name]) > 0;
  const isUnique = (name: string): boolean => first.names.indexOf(name) === first.names.lastIndexOf(name);
  const columns =
    ids ??
    first.names.filter(
      (name, at) => (at === 0 || isSure(name)) && isUnique(name) && countNames(used, [name]) === 0,
    );
  const needsRow = ids ? ids.length === 0 : !columns.some(isSure);
  const placeOf = (source: string, row: string): readonly string[] =>
    needsRow ? [...(needsSource ? [source] : []), row] : [];
  return {
    names: [...placeOf('file', 'row'), ...columns.map((name) => name || 'index')],
    in({ source, indexOf }) {
      const positions = columns.map(indexOf);
      if (!needsRow && positions.every((at) => at < 0))
        throw new EngineError(
          `Cannot identify the rows of ${source}: it has no column ${namesInWords(columns)}, unlike ${first.source}. ` +
            'Predict the tables separately, or name a common column with --id.',
          { code: 'bad-data-path', columns },
        );
      return (cells, row) => [
        ...placeOf(source, String(row)),
        ...positions.map((at) => String(cells[at] ?? '')),
      ];
    },
  };
}
