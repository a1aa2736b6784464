import type { Cid, TextSettings } from '@murmuration/base';
import type { EvaluationSet, Inputs, MeasuredPart, SetResult } from '@murmuration/datasets';
import type { ScoredDelta } from '@murmuration/delta';
import type { BagOfWords } from './bag-of-words/bag-of-words.ts';
import type { Importance } from './metrics/metrics.ts';
import type { Metrics } from './metrics/metrics-tally.ts';

export interface Evaluation extends Metrics {
  /** The mean over the measured samples; of text, nats per token. */
  readonly loss: number;
  /** Bits per byte, where the run trains on text. */
  readonly bitsPerByte: number | undefined;
  /** Bytes of text that were predicted, or of arrays that were read. */
  readonly bytes: number;
  /** The evaluated split; `measured` is its size in tokens or samples. */
  readonly part: MeasuredPart;
  readonly measured: number;
  readonly unit: 'tokens' | 'samples';
  /** Of study material: the share of new prompts for which greedy decoding begins with exactly the right answer. */
  readonly recall?: number;
  /** If asked for: exp(−KL) between the next-token predictions of the base model and this one, on general prompts that are never trained on. */
  readonly kept?: number;
  /** Feature importance, if requested, for a table with 2 to 500 columns. */
  readonly importance?: Importance;
  /** If requested, for a text classifier whose peer has its training rows at hand. */
  readonly bagOfWords?: BagOfWords;
  /** Present if a trainer evaluates: the time until it was free. */
  readonly waitedMs?: number;
  /** A hash of the model's inputs, equal for equal samples. Absent for a model file. */
  readonly digest?: string;
  /** Samples skipped or truncated because they are invalid or too long; `first` is the first reason. */
  readonly skipped?: { readonly count: number; readonly first: string };
  /** Present if a table's validation split is by patient. */
  readonly patients?: { readonly column: string; readonly count: number };
  /** About a table's cells, such as another unit. They quote values, so they must not be published. */
  readonly warnings?: readonly string[];
}

/** Measures the model, and what single deltas do to it. */
export interface Evaluator {
  /**
   * Loss on the engine's own data, or on other files. Unless `part` says which, the held-out part of what the peer
   * trains on is measured, and all of anything else: so models of different runs are measured on the same samples.
   * For what the peer trains on, the text settings default to the engine's.
   */
  evaluate(
    options?: TextSettings & {
      readonly data?: readonly string[];
      readonly part?: MeasuredPart;
      /** `initial` are those that the run began with, wherever the engine stands. */
      readonly parameters?: 'common' | 'local' | 'initial';
      readonly bytesMax?: number;
      /** Also measures `kept`, for a pretrained language model. */
      readonly withKept?: boolean;
      /** Also measures `importance`. */
      readonly withImportance?: boolean;
      /** Also measures `bagOfWords`. */
      readonly withBagOfWords?: boolean;
    },
  ): Promise<Evaluation>;
  /** `Evaluation.kept` of the certified parameters. It needs no data. */
  evaluateKept(): Promise<number | undefined>;
  /**
   * Evaluates the certified parameters on each complete set, in order, with the same passes on every peer. Training
   * continues meanwhile. Throws `not-a-text-model`.
   */
  evaluateSets(sets: readonly EvaluationSet[]): Promise<readonly SetResult[]>;
  /** A float32 value of the graph for one batch, with the certified parameters. Only the inputs that it depends on are needed. */
  forward(inputs: Inputs, output: string): Promise<Float32Array>;
  /**
   * Scores applied deltas by their effect on the validation loss: positive if they help, in units of the effect of the
   * same values with random signs. A negligible delta, or a copy of another author's from an earlier block, scores 0.
   * Takes about a thirtieth of the training time since the last call. `undefined` if nothing can be measured, and with
   * `privacy`, since scores would leak validation data.
   */
  scoreDeltas(
    deltas: readonly ScoredDelta[],
    blobs: ReadonlyMap<Cid, Uint8Array>,
  ): Promise<readonly number[] | undefined>;
}
