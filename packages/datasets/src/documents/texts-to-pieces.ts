import { textPieceBytes } from '../defaults.ts';
import type { Texts } from './formats/texts.ts';
import type { TextPiece } from './text-taker.ts';

const lineFeed = 10;

/** Where to cut so that something is left: after a line, or in a very long one between two letters; else 0. */
function cutIn(bytes: Buffer): number {
  const line = bytes.subarray(0, Math.min(textPieceBytes, bytes.length - 1)).lastIndexOf(lineFeed) + 1;
  if (line > 0 || bytes.length <= textPieceBytes) return line;
  let at = textPieceBytes;
  while (at > textPieceBytes - 4 && ((bytes[at] as number) & 0xc0) === 0x80) at--;
  return at;
}

/** Cuts long texts into pieces. The end of one that goes on is held back until more of it comes, or nothing. */
export class PieceCutter {
  #held: Buffer | undefined;

  *cut({ bytes, ends = [bytes.length], isContinued, turns, units }: Texts): Generator<TextPiece> {
    let start = 0;
    for (const [index, end] of ends.entries()) {
      const text = bytes.subarray(start, end);
      const said = turns?.get(index);
      const unit = units?.[index];
      const whose = unit === undefined ? {} : { unit };
      start = end + 1;
      if (said) yield { ...whose, bytes: text, ...said };
      else
        for (const piece of this.#cutText(text, isContinued === true && index === ends.length - 1))
          yield { ...whose, ...piece };
    }
  }

  /** What was held back, if the last text has ended with the file. */
  *end(): Generator<TextPiece> {
    if (this.#held) yield { bytes: this.#held };
    this.#held = undefined;
  }

  *#cutText(text: Buffer, goesOn: boolean): Generator<TextPiece> {
    let rest = this.#held ? Buffer.concat([this.#held, text]) : text;
    this.#held = undefined;
    while (goesOn || rest.length > textPieceBytes) {
      const cut = cutIn(rest);
      if (cut === 0) break;
      yield { bytes: rest.subarray(0, cut), isContinued: true };
      rest = rest.subarray(cut);
    }
    if (goesOn) this.#held = rest;
    else yield { bytes: rest };
  }
}
