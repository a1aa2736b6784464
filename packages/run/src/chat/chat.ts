/** The contract of a chat. */
import type { ModelChoice } from './chosen-model.ts';

/** The model of a chat, and how it answers. */
export interface ChatOptions extends ModelChoice {
  /** The system prompt. */
  readonly system?: string | undefined;
  /** 0 is greedy decoding; 0.8 by default. */
  readonly temperature?: number | undefined;
}

/** An event during the generation of a chat answer. */
export type ChatEvent =
  /** Another round or part answers than before, or the part for a new conversation is chosen. */
  | { readonly kind: 'model'; readonly round: number | undefined; readonly part: string | undefined }
  /** The context is full, and the history has lost its first turns. */
  | { readonly kind: 'dropped'; readonly turns: number }
  /** A piece of the answer, or of the reasoning before it. */
  | { readonly kind: 'text' | 'reasoning'; readonly text: string }
  /** The answer reached the length limit. */
  | { readonly kind: 'cut-off'; readonly tokens: number };

/** `temperature` and `part` replace those of the chat for one answer. */
export interface AskOptions extends Pick<ChatOptions, 'temperature' | 'part'> {
  /** Stops the answer, which rejects with the signal's reason. The text so far stays in the history. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: ChatEvent) => void) | undefined;
}

/** A conversation with a model, which keeps its history until `reset`. */
export interface Chat {
  /** The model that answered last. Without a chat template, it continues the text instead of answering. */
  readonly model: {
    readonly name: string;
    readonly round: number | undefined;
    readonly part: string | undefined;
    readonly hasTemplate: boolean;
  };
  /** The parts that can answer; none unless the model has parts. */
  parts(): readonly string[];
  /**
   * Returns the answer, and adds both to the history. Overlapping questions are answered in order. Throws `RunError`
   * `bad-option`, `closed`, and `WriterError` `too-long`.
   */
  ask(question: string, options?: AskOptions): Promise<string>;
  /** As `ask`, in pieces. The answer starts with the iteration, and stops when the loop is left. */
  stream(question: string, options?: AskOptions): AsyncIterable<string>;
  /** Starts a new conversation. */
  reset(): void;
  /** Stops unfinished answers and frees the model's memory. An idle chat does not keep the process alive. */
  close(): Promise<void>;
}
