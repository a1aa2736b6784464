import type { Tokenizer } from '@murmuration/tokenizer';
import { stretchBytes } from '../defaults.ts';
import type { Column } from './column.ts';
import { type Encoded, encodeText } from './encoded.ts';
import { createPacking, type PackTokens, tokenBytesOf } from './stored-tokens.ts';

export interface WrittenCounts {
  tokens: number;
  /** Of what is predicted. */
  bytes: number;
  textTokens: number;
}

/** Where the last whole letter of UTF-8 ends: a long line may be cut within one. */
function letterEnd(bytes: Uint8Array, end: number): number {
  for (let at = end - 1; at >= Math.max(0, end - 4); at--) {
    const byte = bytes[at] as number;
    if (byte < 0x80) return end;
    if (byte >= 0xc0) return at + (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) > end ? at : end;
  }
  return end;
}

/** Appends text to a column as tokens, which are made a stretch at a time. */
export class TokenWriter {
  readonly #column: Pick<Column, 'append'>;
  readonly #tokenizer: Tokenizer;
  readonly #pack: PackTokens;
  readonly #stretch = Buffer.allocUnsafe(2 * stretchBytes);
  #stretchBytes = 0;
  #counts: WrittenCounts = { tokens: 0, bytes: 0, textTokens: 0 };

  constructor(column: Pick<Column, 'append'>, tokenizer: Tokenizer) {
    this.#column = column;
    this.#tokenizer = tokenizer;
    this.#pack = createPacking(tokenBytesOf(tokenizer.vocabulary));
  }

  /** Of what was written since `forget`. */
  get counts(): Readonly<WrittenCounts> {
    return this.#counts;
  }

  /** Text that waits for more, in base64. */
  get waiting(): string {
    return this.#stretch.toString('base64', 0, this.#stretchBytes);
  }

  /** Begins to count anew, with this text waiting. */
  forget(waiting = ''): void {
    this.#stretchBytes = waiting === '' ? 0 : this.#stretch.write(waiting, 'base64');
    this.#counts = { tokens: 0, bytes: 0, textTokens: 0 };
  }

  /** Text that goes on with what was added before. */
  add(text: Uint8Array): void {
    for (let at = 0; at < text.length; at += stretchBytes) {
      const part = text.subarray(at, at + stretchBytes);
      this.#stretch.set(part, this.#stretchBytes);
      this.#stretchBytes += part.length;
      if (this.#stretchBytes >= stretchBytes) this.#write(letterEnd(this.#stretch, this.#stretchBytes));
    }
  }

  /** Makes tokens of what waits. */
  end(): void {
    this.#write(this.#stretchBytes);
  }

  #write(end: number): void {
    if (end > 0) this.write(encodeText(this.#stretch.subarray(0, end), this.#tokenizer));
    this.#stretch.copyWithin(0, end, this.#stretchBytes);
    this.#stretchBytes -= end;
  }

  write({ tokens, bytes, textTokens }: Encoded): void {
    this.#column.append(this.#pack(tokens));
    this.#counts.tokens += tokens.length;
    this.#counts.bytes += bytes;
    this.#counts.textTokens += textTokens;
  }

  /** A token that begins or ends a text, if there is one. */
  mark(special: number | undefined): void {
    if (special === undefined) return;
    this.#column.append(this.#pack(Uint32Array.of(special)));
    this.#counts.tokens++;
  }
}
