import { isLongNumber, type TextDigests, TextMarker, type TextPiece } from '@murmuration/documents';
import { unlearned } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { DataError } from '../errors.ts';
import type { Column } from './column.ts';
import { type Encoded, encodeConversation } from './encoded.ts';
import { type FileWriter, noText, type TextCounts, type WriterState } from './file-writer.ts';
import { TokenWriter } from './token-writer.ts';
import { appendUnitText, type UnitColumn, unitTokensMax } from './unit-texts.ts';

export interface UnitWriterInit {
  readonly columns: Readonly<Record<UnitColumn, Pick<Column, 'append'>>>;
  readonly tokenizer: Tokenizer;
  readonly learnsAll: boolean;
  /** The field whose value says whose a text is; a text without a value is a unit by itself. */
  readonly unitField: string | undefined;
}

/** Appends each text as a whole, and whose it is. Which side a unit is on is decided when they are opened. */
export class UnitWriter implements FileWriter {
  readonly #init: UnitWriterInit;
  readonly #tokens: TokenWriter;
  readonly #marker: TextMarker;
  /** Whether a text has begun. */
  #isOpen = false;
  #counts: TextCounts = noText;
  /** Texts still to come that an earlier process has written. */
  #known = 0;

  constructor(init: UnitWriterInit) {
    this.#init = init;
    this.#tokens = new TokenWriter(init.columns.tokens, init.tokenizer);
    this.#marker = new TextMarker(init.unitField);
  }

  take(piece: TextPiece): void {
    const { bytes, isContinued = false, turns, unit } = piece;
    if (this.#known > 0) {
      if (!isContinued) this.#known--;
      return;
    }
    const { tokenizer, unitField } = this.#init;
    if (unit !== undefined && unitField === undefined)
      throw new DataError(`expected a text with no unit, got ${unit}`, { code: 'bad-input' });
    const conversation = turns && encodeConversation(turns, this.#init);
    if (!this.#isOpen && !conversation) this.#tokens.mark(tokenizer.begin);
    this.#isOpen = true;
    if (conversation) this.#writeConversation(conversation);
    else if (this.#tokens.counts.tokens < unitTokensMax) this.#tokens.add(bytes);
    const digests = this.#marker.take(piece);
    if (!digests) return;
    if (unit !== undefined) this.#counts = { ...this.#counts, isByField: true };
    if (isLongNumber(unit ?? '')) this.#counts = { ...this.#counts, hasLongNumbers: true };
    this.#tokens.end();
    if (!conversation) this.#tokens.mark(tokenizer.end);
    this.#endText(digests);
  }

  /** Its first token, which nothing predicts, is always marked so: that tells it from plain text. */
  #writeConversation(conversation: Encoded): void {
    const tokens = Uint32Array.from(conversation.tokens, (token, at) =>
      at === 0 ? token | unlearned : token,
    );
    this.#tokens.write({ ...conversation, tokens });
    const lostReasoning = (this.#counts.lostReasoning ?? 0) + (conversation.reasoning?.lost ?? 0);
    this.#counts = { ...this.#counts, conversations: this.#counts.conversations + 1, lostReasoning };
  }

  #endText(digests: TextDigests): void {
    const { columns } = this.#init;
    const { tokens, bytes, textTokens } = this.#tokens.counts;
    appendUnitText(columns.texts, digests, { tokens, bytes, textTokens });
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
    this.#marker.reset();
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
