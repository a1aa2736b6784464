import { createHash, type Hash, hash } from 'node:crypto';
import { DataError, type TextPiece, type Tokenizer, unlearned } from '@murmuration/data';
import type { Column } from './column.ts';
import { type Encoded, encodeConversation } from './encoded.ts';
import type { FileWriter, WriterState } from './file-writer.ts';
import { noText, type TextCounts } from './token-store.ts';
import { TokenWriter } from './token-writer.ts';
import { appendUnitText, type UnitColumn, unitTokensMax } from './unit-texts.ts';

export interface UnitWriterInit {
  readonly columns: Readonly<Record<UnitColumn, Pick<Column, 'append'>>>;
  readonly tokenizer: Tokenizer;
  readonly learnsAll: boolean;
  /** The field whose value says whose a text is; without it each text is a unit by itself. */
  readonly unitField: string | undefined;
}

/** What stays of a text however programs save it: another form of letters, or other spaces, make no other text. */
export const lettersOf = (text: string): string => text.normalize('NFC').replace(/\s+/g, '');

/** Appends each text as a whole, and whose it is. Which side a unit is on is decided when they are opened. */
export class UnitWriter implements FileWriter {
  readonly #init: UnitWriterInit;
  readonly #tokens: TokenWriter;
  /** Whether a text has begun. */
  #isOpen = false;
  /** Of one that is in pieces. */
  #hash: Hash | undefined;
  /** A piece may end within a letter. */
  #decoder = new TextDecoder();
  #counts: TextCounts = noText;
  /** Texts still to come that an earlier process has written. */
  #known = 0;

  constructor(init: UnitWriterInit) {
    this.#init = init;
    this.#tokens = new TokenWriter(init.columns.tokens, init.tokenizer);
  }

  take(piece: TextPiece): void {
    const { bytes, isContinued = false, turns, unit } = piece;
    if (this.#known > 0) {
      if (!isContinued) this.#known--;
      return;
    }
    const { tokenizer, unitField } = this.#init;
    if ((unit === undefined) !== (unitField === undefined))
      throw new DataError(`expected a text with ${unitField ?? 'no unit'}, got ${unit}`, {
        code: 'bad-input',
      });
    const conversation = turns && encodeConversation(turns, this.#init);
    if (!this.#isOpen && !conversation) this.#tokens.mark(tokenizer.begin);
    this.#isOpen = true;
    if (conversation) this.#writeConversation(conversation);
    else if (this.#tokens.counts.tokens < unitTokensMax) this.#tokens.add(bytes);
    const content = this.#digest(piece);
    if (!content) return;
    this.#tokens.end();
    if (!conversation) this.#tokens.mark(tokenizer.end);
    this.#endText(content, unit === undefined ? content : hash('sha256', `${unitField}=${unit}`, 'buffer'));
  }

  /** Its first token, which nothing predicts, is always marked so: that tells it from plain text. */
  #writeConversation(conversation: Encoded): void {
    const tokens = Uint32Array.from(conversation.tokens, (token, at) =>
      at === 0 ? token | unlearned : token,
    );
    this.#tokens.write({ ...conversation, tokens });
    this.#counts = { ...this.#counts, conversations: this.#counts.conversations + 1 };
  }

  /** What tells the text from others, at its end. */
  #digest({ bytes, identity, isContinued = false }: TextPiece): Buffer | undefined {
    const letters = lettersOf(identity ?? this.#decoder.decode(bytes, { stream: isContinued }));
    // Most texts are one piece, for which this takes a third of the time.
    if (!isContinued && !this.#hash) return hash('sha256', letters, 'buffer');
    this.#hash ??= createHash('sha256');
    this.#hash.update(letters);
    return isContinued ? undefined : this.#hash.digest();
  }

  #endText(content: Buffer, unit: Buffer): void {
    const { columns } = this.#init;
    const { tokens, bytes, textTokens } = this.#tokens.counts;
    appendUnitText(columns.texts, { unit, content }, { tokens, bytes, textTokens });
    this.#counts = {
      ...this.#counts,
      segments: this.#counts.segments + 1,
      tokens: this.#counts.tokens + tokens,
      bytes: this.#counts.bytes + bytes,
      textTokens: this.#counts.textTokens + textTokens,
    };
    this.#forgetText();
  }

  #forgetText(): void {
    this.#isOpen = false;
    if (this.#hash) this.#decoder = new TextDecoder();
    this.#hash = undefined;
    this.#tokens.forget();
  }

  finish(): TextCounts {
    const counts = this.#counts;
    this.#counts = noText;
    this.#known = 0;
    return counts;
  }

  /** A text that has begun is taken from its beginning again, for its mark. */
  get state(): WriterState | undefined {
    return this.#isOpen ? undefined : { counts: this.#counts, last: 'none', stretch: '' };
  }

  resume({ counts }: WriterState): void {
    this.#counts = counts;
    this.#known = counts.segments;
  }

  get isBehind(): boolean {
    return this.#known > 0;
  }

  reset(): void {
    this.#forgetText();
    this.finish();
  }
}
