/** What every side does in a turn: greedy generation after a prompt. */
export interface Task {
  readonly prompt: readonly number[];
  /** Tokens that are timed. They follow the first generated token, whose time is that of the prompt. */
  readonly tokens: number;
  readonly threads: number;
}

/** One program with one form of the weights. */
export interface Side {
  /** What its figures must be read with. */
  readonly note?: string;
  /** Does the task, and returns milliseconds per token. */
  turn(): Promise<number>;
  close(): Promise<void>;
}

/** A side, or why it cannot run here. */
export type Started = Side | { readonly skip: string };
