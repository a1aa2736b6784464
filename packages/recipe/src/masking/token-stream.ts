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
