/** Tokens of one text, one after another. */
export type TokenIds = Uint8Array | Uint16Array | Uint32Array;

/** Text to tokens and back. */
export interface Tokenizer {
  /** Tokens are integers in [0, vocabulary). */
  readonly vocabulary: number;
  /** Come before and after a stretch of text whose surroundings are elsewhere (or held out), if there are such. */
  readonly begin: number | undefined;
  readonly end: number | undefined;
  /** Of a text, or of its bytes in UTF-8; without `begin` and `end`. */
  encode(text: string | Uint8Array): TokenIds;
  /** The text of tokens; special ones vanish, bytes that are not UTF-8 become U+FFFD. */
  decode(tokens: ArrayLike<number | bigint>): string;
  /** Whether a token stands for text. */
  isText(token: number): boolean;
  /**
   * The tokens that a conversation is learned as, in order, without `begin` before them and `end` after them, which
   * the caller puts around each document; absent where the tokenizer has no form for conversations.
   */
  readonly arrange?: ((turns: readonly Turn[]) => readonly ConversationPart[]) | undefined;
  /**
   * Exactly the tokens of `apply_chat_template` in `transformers`, cut where answers begin and end. Unlike `arrange`,
   * it keeps a BOS or EOS token that the template writes. Absent without a chat template.
   */
  readonly applyChatTemplate?: ((turns: readonly Turn[]) => readonly ConversationPart[]) | undefined;
  /** The tokens of `apply_chat_template` with `add_generation_prompt`: the model continues them with its answer. */
  readonly generationPrompt?: ((turns: readonly Turn[]) => TokenIds) | undefined;
  /** Whether a run has switched thinking on or off. Clients of any other model expect reasoning inside the answer. */
  readonly separatesReasoning?: true | undefined;
}

/** What one speaker says. */
export interface Turn {
  /** `system`, `user`, `assistant`, or what a file calls them. */
  readonly role: string;
  readonly content: string;
  /** What an assistant thought before it answered; templates get it as `reasoning_content`. */
  readonly reasoning?: string;
  readonly toolCalls?: readonly ToolCall[];
  /** Of a tool's result: the call that it answers, and the tool. */
  readonly toolCallId?: string;
  readonly name?: string;
  /** JSON schemas of the tools that the whole conversation offers; on its first turn. */
  readonly tools?: readonly unknown[];
  /** An answer that the data mark as bad: later turns see it, and it is never learned. */
  readonly isMasked?: boolean;
}

/** A function that an assistant calls. */
export interface ToolCall {
  readonly id?: string;
  readonly name: string;
  /** Parsed where the data have them as a string of JSON. */
  readonly arguments: unknown;
  /** That string, unchanged: a template that prints strings as they are gets it, as in `transformers`. */
  readonly argumentsJson?: string;
}

/** A stretch of a conversation as the model reads it, signs of the template included. */
export interface ConversationPart {
  readonly tokens: TokenIds;
  /** Only answers are, with the sign that ends them: the rest is read, and never predicted. */
  readonly isLearned: boolean;
}

const begin = 256;
const end = 257;
const byteCount = 256;

/** Every byte is a token. 260 tokens: the bytes, `begin`, `end`, and two that nothing uses. */
export const byteTokenizer = {
  vocabulary: 260,
  begin,
  end,
  encode: (text) => (typeof text === 'string' ? new TextEncoder().encode(text) : text),
  decode: (tokens) =>
    new TextDecoder().decode(
      Uint8Array.from(tokens, Number).filter((_, at) => Number(tokens[at]) < byteCount),
    ),
  isText: (token) => token < byteCount,
} as const satisfies Tokenizer;
