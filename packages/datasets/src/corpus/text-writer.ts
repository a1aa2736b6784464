import type { TextPiece } from '@murmuration/documents';
import type { Span } from '@murmuration/recipe/ingredients';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import { keptHeldOut, measuredBytesMax } from '../defaults.ts';
import { createSegmentCutter } from '../split/segments.ts';
import { cutSentences } from '../split/sentences.ts';
import { createDraw, type Draw } from '../split/split.ts';
import type { Column } from './column.ts';
import { type Encoded, encodeConversation, encodePassage, encodeText } from './encoded.ts';
import { type FileWriter, noText, type Side, type TextCounts, type WriterState } from './file-writer.ts';
import { appendSegment, type SegmentHeader } from './held-out-segment.ts';
import { type Line, linesOfConversation, linesOfText } from './segment-lines.ts';
import { appendSpan } from './spans.ts';
import type { Columns } from './token-store.ts';
import { TokenWriter } from './token-writer.ts';

/** How a small data set is split. */
export interface SmallSplit {
  /** The draws of the segments that are held out. */
  readonly heldOut: readonly number[];
  /** Whether each sentence is a segment. */
  readonly bySentence: boolean;
  /** Whether each segment of plain text is a sample of its own, too. */
  readonly hasPassages: boolean;
}

export interface SeenSegment {
  readonly draw: number;
  readonly lines: readonly Line[];
}

const nowhere = { append() {} };

/** For a writer that only counts. */
export const noColumns: TextWriterInit['columns'] = {
  training: nowhere,
  spans: nowhere,
  lines: nowhere,
  'held-out': nowhere,
};

export interface TextWriterInit {
  readonly columns: Readonly<Record<keyof Columns, Pick<Column, 'append'>>>;
  readonly tokenizer: Tokenizer;
  readonly seed: string;
  /** Segments that draw less are held out. */
  readonly threshold: number;
  /** Decides in place of the threshold. */
  readonly small?: SmallSplit | undefined;
  /** Whether a conversation is learned as a whole, not its answers alone. */
  readonly learnsAll: boolean;
  /** Bytes held out in other files. */
  heldOutBytes(): number;
  onSegment?(segment: SeenSegment): void;
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

/** Splits the texts of one file after another, and appends what becomes of them. */
export class TextWriter implements FileWriter {
  readonly #init: TextWriterInit;
  readonly #drawOf: Draw;
  readonly #training: TokenWriter;
  readonly #cutter = createSegmentCutter();
  #last: Side = 'none';
  /** Segments still to come that an earlier process has written. */
  #known = 0;
  #counts: Mutable<TextCounts> = { ...noText };
  /** Written after the running text that they are a part of. */
  #passages: Encoded[] = [];

  constructor(init: TextWriterInit) {
    this.#init = init;
    this.#drawOf = createDraw(init.seed);
    this.#training = new TokenWriter(init.columns.training, init.tokenizer);
  }

  take({ bytes, isContinued = false, turns, group }: TextPiece): void {
    if (turns) {
      if (bytes.length > 0) this.#takeConversation(bytes, turns, group);
      return;
    }
    this.#cutter.take(bytes, !isContinued, (all, start, end) => {
      const segment = all.subarray(start, end);
      const ends = this.#init.small?.bySentence ? cutSentences(segment) : [segment.length];
      for (const [index, to] of ends.entries()) this.#takeSegment(segment.subarray(ends[index - 1] ?? 0, to));
    });
    if (!isContinued) this.#endText();
  }

  finish(): TextCounts {
    if (this.#known > 0) {
      // The file is shorter than what the earlier process read of it.
      this.#known = 0;
      this.#endText();
    }
    const counts = this.#allCounts();
    this.#counts = { ...noText };
    this.#training.forget();
    return counts;
  }

  #allCounts(): TextCounts {
    const { tokens, bytes, textTokens } = this.#training.counts;
    return {
      ...this.#counts,
      tokens: this.#counts.tokens + tokens,
      trainingTokens: this.#counts.trainingTokens + tokens,
      bytes: this.#counts.bytes + bytes,
      textTokens: this.#counts.textTokens + textTokens,
    };
  }

  get state(): WriterState | undefined {
    if (this.#passages.length > 0) return undefined;
    return { counts: this.#allCounts(), last: this.#last, stretch: this.#training.waiting };
  }

  get isBehind(): boolean {
    return this.#known > 0;
  }

  resume({ counts, last, stretch }: WriterState): void {
    this.#counts = { ...counts };
    this.#last = last;
    this.#training.forget(stretch);
    this.#known = counts.segments;
  }

  reset(): void {
    this.#cutter.reset();
    this.#passages = [];
    this.#known = 0;
    this.#last = 'none';
    this.finish();
  }

  /** Counts a segment, and draws its side. Held-out text that has the lines of one to train on is not measured. */
  #draw(text: Uint8Array, linesOf: () => readonly Line[]): SeenSegment & { readonly isHeldOut: boolean } {
    const { threshold, small, columns, onSegment } = this.#init;
    const draw = this.#drawOf(text, 0, text.length);
    this.#counts.segments++;
    this.#counts.lowest = Math.min(this.#counts.lowest, draw);
    this.#counts.highest = Math.max(this.#counts.highest, draw);
    const isHeldOut = small ? small.heldOut.includes(draw) : draw < threshold;
    const lines = small || threshold > 0 ? linesOf() : [];
    onSegment?.({ draw, lines });
    if (!isHeldOut) columns.lines.append(Float64Array.from(lines.map(({ key }) => key)));
    return { draw, lines, isHeldOut };
  }

  #takeSegment(text: Uint8Array): void {
    if (this.#known > 0) {
      this.#known--;
      return;
    }
    this.#counts.plainBytes += text.length;
    this.#takeText(text, () => linesOfText(text));
  }

  #takeText(text: Uint8Array, linesOf: () => readonly Line[], drawnBy = text): void {
    const { tokenizer, small } = this.#init;
    const drawn = this.#draw(drawnBy, linesOf);
    const passage = small?.hasPassages ? encodePassage(text, tokenizer) : undefined;
    if (drawn.isHeldOut) {
      this.#endRun();
      const place = { kind: passage && ('passage' as const), follows: this.#last === 'held-out' };
      const isKept = this.#holdOut(
        text,
        { ...drawn, ...place },
        () => passage ?? encodeText(text, tokenizer),
      );
      this.#last = isKept ? 'held-out' : 'none';
      return;
    }
    if (this.#last !== 'training') this.#training.mark(tokenizer.begin);
    this.#last = 'training';
    this.#training.add(text);
    if (passage) this.#passages.push(passage);
  }

  /** A conversation is on one side as a whole: half of one says nothing. Without a chat template it is plain text. */
  #takeConversation(text: Uint8Array, turns: readonly Turn[], group: string | undefined): void {
    if (this.#known > 0) {
      this.#known--;
      return;
    }
    this.#counts.conversations++;
    const drawnBy = group === undefined ? text : Buffer.from(group);
    const encoded = encodeConversation(turns, this.#init);
    if (!encoded) {
      this.#takeText(text, () => linesOfConversation(turns), drawnBy);
      this.#endText();
      return;
    }
    if (encoded.reasoning)
      this.#counts.lostReasoning = (this.#counts.lostReasoning ?? 0) + encoded.reasoning.lost;
    if (encoded.tokens.length === 0) {
      // It counts for a later process, which passes over as many.
      this.#counts.segments++;
      return;
    }
    const drawn = this.#draw(drawnBy, () => linesOfConversation(turns));
    if (drawn.isHeldOut)
      this.#holdOut(text, { ...drawn, kind: 'conversation', follows: false }, () => encoded);
    else this.#writeSpan('conversation', encoded);
  }

  #writeSpan(kind: Span['kind'], encoded: Encoded): void {
    const start = this.#counts.trainingTokens + this.#training.counts.tokens;
    appendSpan(this.#init.columns.spans, { kind, start, length: encoded.tokens.length });
    this.#training.write(encoded);
  }

  /** Keeps a held-out segment, if it may ever be measured. */
  #holdOut(
    text: Uint8Array,
    { draw, lines, kind, follows }: SeenSegment & Pick<SegmentHeader, 'kind' | 'follows'>,
    encode: () => Encoded,
  ): boolean {
    const { columns, threshold, small, heldOutBytes } = this.#init;
    this.#counts.heldOutBytes += text.length;
    const all = heldOutBytes() + this.#counts.heldOutBytes;
    if (!small && draw >= threshold * Math.min(1, (keptHeldOut * measuredBytesMax) / all)) return false;
    const { tokens, bytes, textTokens } = encode();
    appendSegment(columns['held-out'], {
      draw: draw * 2 ** 32,
      bytes,
      textTokens,
      kind,
      follows,
      tokens: Uint32Array.from(tokens),
      lines: Float64Array.from(lines.flatMap((line) => [line.key, line.bytes])),
    });
    this.#counts.tokens += tokens.length;
    return true;
  }

  #endText(): void {
    if (this.#known > 0) return;
    this.#endRun();
    this.#last = 'none';
  }

  #endRun(): void {
    if (this.#last !== 'training') return;
    this.#training.end();
    this.#training.mark(this.#init.tokenizer.end);
    for (const passage of this.#passages.splice(0)) {
      this.#writeSpan('passage', passage);
      // The file's tokens are counted once.
      this.#counts.tokens -= passage.tokens.length;
    }
  }
}
