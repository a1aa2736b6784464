import { textPieceBytes } from './defaults.ts';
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

type Part = Pick<Texts, 'bytes' | 'blocks' | 'identity'>;

const isBare = ({ blocks, identity }: Part): boolean => !blocks && identity === undefined;

/** The first piece of a part has all of its blocks and identity. */
const restOf = ({ bytes, blocks, identity }: Part, cut: number): Part => ({
  bytes: bytes.subarray(cut),
  ...(blocks && { blocks: [] }),
  ...(identity !== undefined && { identity: '' }),
});

/** Cuts long texts into pieces. The end of one that goes on is held back until more of it comes, or nothing. */
export class PieceCutter {
  #held: Part | undefined;

  *cut({
    bytes,
    ends = [bytes.length],
    isContinued,
    turns,
    units,
    blocks,
    identity,
  }: Texts): Generator<TextPiece> {
    const known = { ...(blocks && { blocks }), ...(identity !== undefined && { identity }) };
    let start = 0;
    for (const [index, end] of ends.entries()) {
      const said = turns?.get(index);
      const part = { bytes: bytes.subarray(start, end), ...(said ?? known) };
      const unit = units?.[index];
      start = end + 1;
      const goesOn = isContinued === true && index === ends.length - 1;
      for (const piece of said?.turns ? [part] : this.#cutText(part, goesOn))
        yield unit === undefined ? piece : { unit, ...piece };
    }
  }

  /** What was held back, if the last text has ended with the file. */
  *end(): Generator<TextPiece> {
    if (this.#held) yield this.#held;
    this.#held = undefined;
  }

  *#cutText(part: Part, goesOn: boolean): Generator<TextPiece> {
    const held = this.#held;
    this.#held = undefined;
    let rest = part;
    if (held && held.bytes.at(-1) !== lineFeed && isBare(held) && isBare(part))
      rest = { bytes: Buffer.concat([held.bytes, part.bytes]) };
    else if (held) yield { ...held, isContinued: true };
    while ((goesOn && isBare(rest)) || rest.bytes.length > textPieceBytes) {
      const cut = cutIn(rest.bytes);
      if (cut === 0) break;
      yield { ...rest, bytes: rest.bytes.subarray(0, cut), isContinued: true };
      rest = restOf(rest, cut);
    }
    if (goesOn) this.#held = rest;
    else yield rest;
  }
}
