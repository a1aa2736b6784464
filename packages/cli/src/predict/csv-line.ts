/** CSV (RFC 4180) in which a spreadsheet finds no formula. */

/** A signed number, or a sign alone. */
const harmless = /^([+-]\d*[.,]?\d+(e[+-]?\d+)?|[+-])$/i;

/** A spreadsheet that expects semicolons or tabs ignores the quotes, and begins a cell after each, and on each line. */
const formulaStart = /(^|[;\t\r\n])(?=(?:[^\S\t\r\n]|")*[=+\-@＝＋－＠])/g;

function csvCell(cell: string | number | null | undefined): string {
  if (typeof cell !== 'string') return String(cell ?? '');
  const text = harmless.test(cell) ? cell : cell.replace(formulaStart, "$1'");
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const csvLine = (cells: readonly (string | number | null | undefined)[]): string =>
  `${cells.map(csvCell).join(',')}\n`;
