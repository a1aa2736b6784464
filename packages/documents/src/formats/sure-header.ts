/** A file may lack its header. Then the first row is somebody's record, which no message may quote. */
import { type Cell, isMissing } from './table-cell.ts';

type Row = readonly Cell[];

const nameCharactersMax = 64;
/** Of the cells below a name, so many must differ from it in form. */
const contrastShare = 0.8;

const hasLetter = (cell: Cell | undefined): boolean => /\p{L}/u.test(String(cell));

/** Without the header's repetitions, which concatenated files have. */
const cellsBelow = (header: Row, rows: readonly Row[], at: number): readonly string[] =>
  rows
    .filter((row) => header.some((name, column) => name !== row[column]))
    .map((row) => String(row[at] ?? ''))
    .filter((cell) => !isMissing(cell));

/** Whether all cells look like names, and one of them unlike the cells below it. */
export function isSureHeader(header: readonly string[], rows: readonly Row[]): boolean {
  const columns = header.flatMap((name, at) =>
    name === '' ? [] : { name, below: cellsBelow(header, rows, at) },
  );
  return (
    columns.every(
      ({ name, below }) =>
        name.length <= nameCharactersMax &&
        hasLetter(name) &&
        !/[@{}"=]|\d{5}/.test(name) &&
        !below.includes(name),
    ) &&
    columns.some(({ name, below }) => {
      const isWord = /^[\p{L}\p{M}_]+$/u.test(name);
      const unlike = below.filter(
        (cell) => !hasLetter(cell) || (isWord && /\d|\s\S+\s|[.?。]|.{30}/.test(cell)),
      );
      return !isMissing(name) && unlike.length > contrastShare * below.length;
    })
  );
}

/** Whether the row in which a column's name was found is a record that has the name as a value: `died` below `status`. */
export function isRecordWith(
  at: number,
  row: readonly string[],
  rows: readonly Row[],
  isFirst: boolean,
): boolean {
  // Columns may be numbered, or named by years.
  const isSerial = (column: number): boolean =>
    [-1, 1].some((step) => Number(row[column + step]) === Number(row[column]) + step);
  const recurs = (column: number): boolean => cellsBelow(row, rows, column).includes(row[column] ?? '');
  const isValue = (cell: string, column: number): boolean => {
    const isNumber = !hasLetter(cell) && /[1-9]/.test(cell) && !isSerial(column);
    return isFirst ? isNumber && recurs(column) : isNumber || recurs(column);
  };
  return recurs(at) && row.some((cell, column) => column !== at && isValue(cell, column));
}
