/** Text as a terminal shows it. */

import textWidth from 'string-width';

export { textWidth };

/**
 * Without control characters, also those that turn text around: a run's name, or an error that quotes a peer or a
 * file, must not steer the terminal.
 */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\u{2028}\u{2029}\u{202A}-\u{202E}\u{2066}-\u{2069}]/gu, ' ');

/** The same for text of several lines, which stay. */
export const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

/** The line, cut with `…` so that it takes at most `columns` columns. */
export function fitWidth(text: string, columns: number): string {
  if (textWidth(text) <= columns) return text;
  let fitted = '';
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    if (textWidth(fitted + segment) > columns - 1) break;
    fitted += segment;
  }
  return columns < 1 ? '' : `${fitted}…`;
}

/** The line, filled with blanks on one side to `columns` columns. */
export function padWidth(text: string, columns: number, side: 'left' | 'right'): string {
  const blanks = ' '.repeat(Math.max(0, columns - textWidth(text)));
  return side === 'left' ? text + blanks : blanks + text;
}
