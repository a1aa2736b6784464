import type { Tokenizer } from '@murmuration/tokenizer';
import type { Writer } from '@murmuration/training';

/** The model as it is for one answer. */
export interface ModelNow {
  readonly writer: Writer;
  /** The same after every round, as is the writer's `context`. */
  readonly tokenizer: Tokenizer;
  /** The certified round that made it; absent for a model from a file. */
  readonly round?: number;
  /** What all peers signed of that round, hex; `null` before the first one. */
  readonly stateRoot?: string | null;
  /** Of a model with parts: the one that answers. */
  readonly part?: string;
}

/** A model that may change between two requests. */
export interface NewestModel {
  /** Of the run, or of the file. */
  readonly name: string;
  /** A model with parts answers with the one that is named, or else with the one that fits the text. */
  newest(wish?: {
    readonly part?: string | undefined;
    readonly text?: string | undefined;
  }): Promise<ModelNow>;
  /** Their names. */
  parts?(): readonly string[];
}
