import { printableLines } from '../words/text-width.ts';
import { wrapLine } from './wrap-line.ts';

/**
 * Prints text from anybody's file: cut between words in a terminal; what reads a pipe gets whole lines. What a line has
 * too much is indented, also below one that begins with blanks.
 */
export function sayWrapped(text: string, indent = 12, belowIndented = 4): void {
  const { isTTY, columns = 80 } = process.stdout;
  for (const line of printableLines(text).split('\n'))
    console.log(
      isTTY ? wrapLine(line, columns, line.startsWith(' ') ? belowIndented : indent).join('\n') : line,
    );
}
