import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';

/** Added to a token that is read and never predicted: what a user says in a conversation. */
export const unlearned: number = 2 ** 31;

/** Tokens of a stream that are a sample of their own: nothing before or after them is attended to. */
export interface Span {
  /** A conversation ends with an answer and is only ever cut after one; a passage of text may be cut anywhere. */
  readonly kind: 'conversation' | 'passage';
  readonly start: number;
  readonly length: number;
}

/** Tokens one after another, in memory or on a disk. */
export interface TokenStream {
  readonly length: number;
  /** Of the text whose tokens are predicted. */
  readonly bytes: number;
  /** How many tokens that is, without those that only begin and end a stretch. */
  readonly textTokens: number;
  isText(token: number): boolean;
  /** Fills `target` with the tokens from `start` on, `unlearned` added where that holds. */
  read(start: number, target: Uint32Array): void;
  /** In the order of the stream. All other tokens are running text. */
  spans?(): Iterable<Span>;
}

/** A stream in memory. `bytes` counts its text: all of its tokens that are some unless given. */
export function streamOfTokens(
  tokens: Uint16Array | Uint32Array,
  bytes?: number,
  { isText }: Pick<Tokenizer, 'isText'> = byteTokenizer,
): TokenStream {
  let textTokens = 0;
  for (const token of tokens) if (token < unlearned && isText(token)) textTokens++;
  return {
    length: tokens.length,
    bytes: bytes ?? textTokens,
    textTokens,
    isText,
    read: (start, target) => target.set(tokens.subarray(start, start + target.length)),
  };
}

/** @deprecated Use `streamOfTokens(tokens, bytes)`. */
export interface TokenRecord {
  readonly tokens: Uint16Array;
  readonly bytes: number;
  readonly segments: number;
}

export const asTokenStream = (given: TokenStream | TokenRecord): TokenStream =>
  'read' in given ? given : streamOfTokens(given.tokens, given.bytes);
