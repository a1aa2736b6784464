/**
 * Text of a model as it comes, cut between words. The last word is held back until it is whole. Control characters never
 * reach the terminal.
 */

import { printable, textWidth } from '../words/text-width.ts';
import type { LiveOutput } from './live-view.ts';

export interface FlowingText {
  write(piece: string): void;
  /** Writes what was held back, and ends the line. */
  end(): void;
}

const tab = '    ';
/** Line ends, blanks, characters between which a line may end, and words. */
const parts =
  /\n| +|[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]|[^\n \p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]+/gu;

/** Where no terminal reads, lines stay as they are. */
export function createFlowingText(output: LiveOutput): FlowingText {
  const columns = (): number => (output.isTTY ? (output.columns ?? 80) : Number.POSITIVE_INFINITY);
  let column = 0;
  let blanks = '';
  let word = '';

  function writeWord(): void {
    if (word === '') return;
    const width = textWidth(word);
    const isTooLong = column > 0 && column + blanks.length + width > columns();
    output.write(isTooLong ? `\n${word}` : blanks + word);
    column = isTooLong ? width : column + blanks.length + width;
    blanks = '';
    word = '';
  }

  function add(part: string): void {
    if (part === '\n') {
      writeWord();
      output.write('\n');
      blanks = '';
      column = 0;
    } else if (part.startsWith(' ')) {
      writeWord();
      blanks += part;
    } else if (textWidth(part) === 2 && part.length <= 2) {
      writeWord();
      word = part;
      writeWord();
    } else {
      word += part;
      if (textWidth(word) >= columns()) writeWord();
    }
  }

  return {
    write(piece) {
      const text = piece.replaceAll('\r\n', '\n').replaceAll('\t', tab);
      for (const line of text.split(/(\n)/)) {
        const clean = line === '\n' ? line : printable(line);
        for (const [part] of clean.matchAll(parts)) add(part);
      }
    },
    end() {
      writeWord();
      if (column > 0) output.write('\n');
      blanks = '';
      column = 0;
    },
  };
}
