/** Which samples a stream makes at a context length: conversations and passages one by one, the rest in windows. */
import { type Span, type TokenStream, unlearned } from '@murmuration/recipe/ingredients';

/** How the conversations of a stream fit a context. */
export interface ConversationFit {
  readonly count: number;
  /** Those of which only the leading exchanges fit. */
  readonly truncated: number;
  /** Those whose first answer ends beyond the context: they make no sample. */
  readonly skipped: number;
  /** The context that the longest one needs. */
  readonly contextNeeded: number;
}

export interface SamplePlan {
  /** Of each sample that stands alone: where it begins in the stream, and its tokens, at most context + 1. */
  readonly starts: readonly number[];
  readonly lengths: readonly number[];
  /** The tokens outside all spans, as one stream. */
  readonly text: Pick<TokenStream, 'length' | 'read'>;
  readonly conversations: ConversationFit;
}

export const isEmpty = ({ starts, text }: SamplePlan): boolean => starts.length === 0 && text.length < 2;

/** The length up to the last token that is predicted; 0 if there is none. */
export function learnedLength(tokens: Uint32Array): number {
  const last = tokens.findLastIndex((token) => token < unlearned);
  return last < 1 ? 0 : last + 1;
}

/**
 * How many tokens of a conversation make its sample: all, or the leading exchanges that fit the context with their whole
 * answers; 0 if none does.
 */
export function fittingLength(
  stream: Pick<TokenStream, 'read'>,
  { start, length }: Pick<Span, 'start' | 'length'>,
  context: number,
): number {
  if (length <= context + 1) return length;
  const tokens = new Uint32Array(context + 2);
  stream.read(start, tokens);
  const lastPrompt = tokens.findLastIndex((token) => token >= unlearned);
  return learnedLength(tokens.subarray(0, Math.max(0, lastPrompt)));
}

/** The index of the last of some rising values that is at most `value`. */
export function lastAtMost(rising: ArrayLike<number>, value: number): number {
  let [low, high] = [0, rising.length];
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if ((rising[middle] as number) <= value) low = middle;
    else high = middle;
  }
  return low;
}

/** Ranges of a stream, read as one. */
class JoinedRanges {
  length = 0;
  readonly #stream: TokenStream;
  readonly #starts: number[] = [];
  readonly #begins: number[] = [];

  constructor(stream: TokenStream) {
    this.#stream = stream;
  }

  add(start: number, end: number): void {
    if (end <= start) return;
    this.#starts.push(start);
    this.#begins.push(this.length);
    this.length += end - start;
  }

  read(start: number, target: Uint32Array): void {
    for (let at = 0, range = lastAtMost(this.#begins, start); at < target.length; range++) {
      const count = Math.min(target.length - at, (this.#begins[range + 1] ?? this.length) - start - at);
      const place = (this.#starts[range] as number) + start + at - (this.#begins[range] as number);
      this.#stream.read(place, target.subarray(at, at + count));
      at += count;
    }
  }
}

/**
 * Samples of their own need padding, and so a target that does not count: without `ignored`, all of the stream is
 * text. Reads only the conversations that are longer than the context.
 */
export function planSamples(
  stream: TokenStream,
  { context, ignored }: { readonly context: number; readonly ignored?: number | undefined },
): SamplePlan {
  const [starts, lengths]: [number[], number[]] = [[], []];
  const text = new JoinedRanges(stream);
  const conversations = { count: 0, truncated: 0, skipped: 0, contextNeeded: 0 };
  const add = (start: number, length: number): void => {
    starts.push(start);
    lengths.push(length);
  };
  let end = 0;
  for (const span of (ignored === undefined ? undefined : stream.spans?.()) ?? []) {
    text.add(end, span.start);
    end = span.start + span.length;
    if (span.kind === 'passage') {
      for (let at = span.start; at + 1 < end; at += context) add(at, Math.min(context + 1, end - at));
      continue;
    }
    const length = fittingLength(stream, span, context);
    conversations.count++;
    conversations.contextNeeded = Math.max(conversations.contextNeeded, span.length - 1);
    if (length === 0) conversations.skipped++;
    else if (length < span.length) conversations.truncated++;
    if (length > 0) add(span.start, length);
  }
  text.add(end, stream.length);
  return { starts, lengths, text, conversations };
}
