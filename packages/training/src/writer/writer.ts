/** Tokens that a model continues, as its training had them. */
export interface Prompt {
  readonly tokens: readonly number[];
  /** Tokens by which the model ends what it writes. */
  readonly ends: readonly number[];
}

/** A token that the model might have chosen. */
export interface Alternative {
  readonly text: string;
  /** Natural logarithm of the model's probability, before temperature, `topP` and penalties. */
  readonly logprob: number;
}

/** A token of a text, with how likely the model found it. */
export interface ScoredToken {
  /** What it adds to the text: nothing for a special token, and a character belongs to the token that completes it. */
  readonly text: string;
  /** As that of an `Alternative`; absent for the first token of a prompt. */
  readonly logprob: number | undefined;
  /** The likeliest tokens in its place, the likeliest first. */
  readonly top: readonly Alternative[];
}

export interface LogprobOptions {
  /** Alternatives for each token. */
  readonly top: number;
  /** Scores the tokens of the prompts, too, before all others. */
  readonly ofPrompt: boolean;
  /** Gets each token in order, before its text: also those of a stop, and the one that ends the text. */
  onToken(token: ScoredToken, prompt: number): void;
}

export interface WriteOptions {
  /** At most so many tokens for each prompt; as many as the context has room for unless given. */
  readonly tokensMax?: number | undefined;
  /** It ends with the token that reaches so many bytes of UTF-8. */
  readonly bytesMax?: number | undefined;
  /** 0 takes the likeliest token. */
  readonly temperature: number;
  /** Only the likeliest tokens that together have this probability are drawn; 1, all of them, unless given. */
  readonly topP?: number | undefined;
  /** Subtracted from a token's logit for each time that it was drawn, and once if it was drawn; 0 unless given. */
  readonly frequencyPenalty?: number | undefined;
  readonly presencePenalty?: number | undefined;
  readonly logprobs?: LogprobOptions | undefined;
  /** The same seed gives the same texts. */
  readonly seed: string;
  /** Texts at which it ends; they are not part of the result. */
  readonly stop?: readonly string[] | undefined;
  /** Goes on beyond the context, with what is near in view; else there it ends. */
  readonly slides?: boolean | undefined;
  /** Ends it between two tokens: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Hears the text as it is written, in pieces of whole characters; together they are the result's `text`. */
  onText?(piece: string, prompt: number): void;
  /** If given, a leading `<think>` block is no part of the text: this gets it in pieces, without its tags. */
  readonly onReasoning?: ((piece: string, prompt: number) => void) | undefined;
}

/** What the model wrote for one prompt. */
export interface Written {
  readonly text: string;
  /** All that `onReasoning` got, if anything. */
  readonly reasoning?: string;
  /** Tokens that were drawn, the one that ends it included. */
  readonly tokens: number;
  /** `end`: the model ended it; `stop`: by one of the texts; `length`: there was no room for more. */
  readonly ending: 'end' | 'stop' | 'length';
}

/** A model of text, ready to continue prompts. */
export interface Writer {
  /** Tokens of a prompt and what is written to it, together. */
  readonly context: number;
  /**
   * Whether concurrent calls are batched. Each then uses the weights of the moment it was made, and `close` lets it finish.
   * Otherwise calls wait for those before them.
   */
  readonly batches?: boolean;
  /**
   * Continues several prompts at once. Throws `WriterError` `too-long` for a prompt that leaves no room, `bad-option`,
   * `not-finite` where the model gives no number, `closed`.
   */
  write(prompts: readonly Prompt[], options: WriteOptions): Promise<readonly Written[]>;
  close(): Promise<void>;
}
