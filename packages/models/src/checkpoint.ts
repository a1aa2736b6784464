import type { TokenizerSource } from '@murmuration/tokenizer';

/** An open model on disk, whatever its files are. */
export interface Checkpoint {
  /** What `config.json` says, by the keys of `transformers`. */
  readonly config: Readonly<Record<string, unknown>>;
  /** By the names that `transformers` gives them. */
  readonly tensors: ReadonlyMap<string, CheckpointTensor>;
  readonly tokenizer: TokenizerSource | undefined;
  /** The `preprocessor_config.json` of an image model. */
  readonly preprocessor?: Readonly<Record<string, unknown>>;
  /** Low-rank changes of its matrices, which `tensors` do not have. */
  readonly adapters?: readonly CheckpointAdapter[];
  /** What its files say about themselves, if they do. */
  readonly origin?: Origin;
}

/** What a model's config and file headers contain: enough to know its architecture and size. */
export type ModelHeader = Pick<Checkpoint, 'config' | 'tensors'>;

/** Where a model comes from. Nobody has checked these texts. */
export interface Origin {
  /** As people call it. */
  readonly name?: string;
  /** Its name at Hugging Face: `HuggingFaceTB/SmolLM2-135M`. */
  readonly repository?: string;
  /** As Hugging Face calls it: `apache-2.0`. */
  readonly license?: string;
  /** Of a licence that is `other`. */
  readonly licenseName?: string;
  readonly licenseLink?: string;
  /** Codes such as `en`. */
  readonly languages?: readonly string[];
}

/** Adds scale·(x·a)·b to x·W, where W is the matrix of some inputs and outputs. */
export interface CheckpointAdapter {
  /** The name of W among the tensors. */
  readonly weight: string;
  /** [inputs, rank]. */
  readonly a: Values;
  /** [rank, outputs]. */
  readonly b: Values;
  readonly scale: number;
}

/** A matrix on 4 bits, as a run stores it: a value is scale · (number − zero ÷ 16), in blocks of 32 along a row. */
export interface NibbleMatrix {
  /** Each byte has a number of a row's first half in its lower bits, and one of the second half in its upper bits. */
  readonly pairs: Uint8Array;
  /** float16, as bits. */
  readonly scales: Uint16Array;
  readonly zeros: Uint8Array;
}

/** Values that are read, or made, when somebody wants them. */
export interface Values {
  readonly shape: readonly number[];
  /** Returns nothing unless they are stored so. */
  readNibbles?(): NibbleMatrix | undefined;
  readBytes?(): ByteMatrix | undefined;
  /** Row by row, read anew each time. */
  read(): Float32Array;
  /** Whole rows from the index of a value on; absent where only all can be read. */
  readRange?(from: number, into: Float32Array): void;
}

/** A weight that stays on disk until it is read. */
export interface CheckpointTensor extends Values {
  /** How it is stored: `float32`, `float16`, `bfloat16`, or a name such as `Q4_1`. */
  readonly storage: string;
}

/** A matrix on 8 bits, in arrays that the reader may change. Each 32 numbers of a row share a scale of half precision. */
export interface ByteMatrix {
  readonly numbers: Int8Array;
  readonly scales: Uint16Array;
}
