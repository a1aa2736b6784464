import { textWidth } from '../words/text-width.ts';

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
