import type { LogprobOptions, Prompt } from '@murmuration/training';

/** The functions that the model may call. */
export interface OfferedTools {
  readonly names: readonly string[];
  /** Whether an answer may have several calls. */
  readonly isParallel: boolean;
}

/** What a request asks the model for. */
export interface Order {
  /** As the request names it; absent: whatever there is. */
  readonly model: string | undefined;
  /** What the client wrote, without any template: it chooses the part of a model that has parts. */
  readonly text: string;
  /** One for each choice, those of the same text one after the other. */
  readonly prompts: readonly Prompt[];
  /** What stands before each choice, for clients that want their text back. */
  readonly echoes: readonly string[];
  /** Tokens that were sent, each text once. */
  readonly promptTokens: number;
  readonly tokensMax: number | undefined;
  readonly temperature: number;
  readonly topP: number;
  readonly frequencyPenalty: number;
  readonly presencePenalty: number;
  readonly logprobs: Omit<LogprobOptions, 'onToken'> | undefined;
  readonly tools: OfferedTools | undefined;
  readonly separatesReasoning?: true | undefined;
  readonly stop: readonly string[];
  readonly seed: string;
  /** Piece by piece, and whether the last piece counts the tokens. */
  readonly streams: boolean;
  readonly countsAtEnd: boolean;
}

/** A text or conversation, and what its choices begin with. */
export interface Source {
  readonly prompt: Prompt;
  readonly echo: string;
}

/** So many choices for each source. */
export const choicesOf = (
  sources: readonly Source[],
  count: number,
): Pick<Order, 'prompts' | 'echoes' | 'promptTokens'> => {
  const choices = sources.flatMap((source) => Array.from({ length: count }, () => source));
  return {
    prompts: choices.map(({ prompt }) => prompt),
    echoes: choices.map(({ echo }) => echo),
    promptTokens: sources.reduce((sum, { prompt }) => sum + prompt.tokens.length, 0),
  };
};
