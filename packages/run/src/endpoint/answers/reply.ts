import type { ScoredToken, Written } from '@murmuration/training';

/** What each answer says of itself. */
export interface AnswerHead {
  readonly id: string;
  /** Seconds since 1970. */
  readonly created: number;
  readonly model: string;
  readonly system_fingerprint?: string;
}

/** Tokens of an answer, as OpenAI counts them: each prompt once. */
export interface Usage {
  readonly prompt_tokens: number;
  readonly completion_tokens: number;
  readonly total_tokens: number;
}

/** How an answer reaches its client: whole or in pieces. Each function is called in this order. */
export interface Reply {
  begin(head: AnswerHead): void;
  /** A piece of text for one of the choices. */
  addText(text: string, choice: number): void;
  addReasoning(text: string, choice: number): void;
  /** Only where log probabilities were asked for. */
  addToken(token: ScoredToken, choice: number): void;
  end(written: readonly Written[], usage: Usage): void;
}
