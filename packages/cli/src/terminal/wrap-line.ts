import { printableLines, textWidth } from '../words/text-width.ts';

/**
 * A line as several of at most so many columns, cut between words; all but the first are indented. `wrap-ansi` has no
 * hanging indent, and normalizes Unicode, so that a copied path may name no file.
 */
export function wrapLine(line: string, columns: number, indent: number): readonly string[] {
  const lines: string[] = [];
  let current = '';
  for (const word of line.split(/(?<=\S) (?=\S)/)) {
    const longer = current === '' ? word : `${current} ${word}`;
    if (current === '' || textWidth(longer) <= columns) current = longer;
    else {
      lines.push(current);
      current = ' '.repeat(indent) + word;
    }
  }
  return [...lines, current];
}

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
