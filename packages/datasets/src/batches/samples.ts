/**
 * What a model is fed with. `RunData` is what a peer has: it tells the shape of a sample, gives a source of training
 * samples, and batches to evaluate on. Each kind of samples has a reader that makes it (`readers.ts`).
 */

import type { TextSettings } from '@murmuration/base';
import type { TokenFile } from '../corpus/stored-stream.ts';
import type { Inputs } from './inputs.ts';
import type { MeasuredPart, SamplesReport, TextsReport } from './reports.ts';
import type { TextExamples } from './text/text-examples.ts';
import type { UnitData } from './unit-samples.ts';

/** For each row, the log-probabilities of its targets that count. */
export type TargetScores = readonly (Float32Array | undefined)[];

export type Grade = (scores: TargetScores) => void;

/** Gives training samples without end. */
export interface SampleSource {
  /** Samples given so far: all that must be kept to go on after a restart. */
  readonly position: number;
  /** Whether a step has all its samples, where that is not a fixed number of micro-batches. */
  readonly isStepWhole?: boolean;
  /** Overwrites the values of a program's inputs with the next samples; it may have to wait for them. */
  fill(inputs: Inputs): void | Promise<void>;
  /**
   * Of text, in place of `fill`: the same samples without padding, each of at most context + 1 tokens. Inputs are all but
   * the last, targets all but the first. `unlearned` is added to tokens that are not predicted; the last one is.
   */
  sequences?(): readonly Uint32Array[];
  /** For the latest samples: receives their scores in order, at once or in parts, also after later samples were drawn. */
  grader?(): Grade | undefined;
}

/** Samples to measure the loss on. */
export interface EvaluationBatch {
  readonly inputs: Inputs;
  /** What the mean loss of the batch is weighted by: tokens of text, samples of arrays. */
  readonly weight: number;
  /** Bytes of text that are predicted; of arrays, bytes read. */
  readonly bytes: number;
  /** For each row, a value that the rows of one patient or other group share. */
  readonly groups?: ArrayLike<unknown> | undefined;
  /** Its rows ask for what the peer trains on, with new prompts. */
  readonly isQuiz?: true;
}

/** Samples that were left out, since no step could use a value in them. */
export interface SkippedSamples {
  readonly count: number;
  /** What is wrong with one of them, and where it is. */
  readonly first: string;
}

/** Batches one after another; those of samples that take long to read come when they are ready. */
export type EvaluationBatches = Iterable<EvaluationBatch> | AsyncIterable<EvaluationBatch>;

/** Which samples to measure on. */
export interface EvaluationRequest extends TextSettings {
  readonly data: readonly string[] | undefined;
  readonly part: MeasuredPart;
  readonly batch: number;
  readonly bytesMax: number | undefined;
  /** Of text: conversations are padded to [batch, context], for inputs of a fixed size. */
  readonly isPadded?: boolean | undefined;
  /** Hears how many samples have been left out so far. */
  readonly onSkipped?: ((skipped: SkippedSamples) => void) | undefined;
  /** Receives how a table or images in `data` were read. */
  readonly onRemarks?: ((remarks: Pick<SamplesReport, 'patients' | 'warnings'>) => void) | undefined;
}

/** What a run's samples are read from. */
export interface RunData {
  /** Sizes of one sample without the batch, by input; absent when there is nothing to train on. */
  readonly sampleShapes: Readonly<Record<string, readonly number[]>> | undefined;
  /** Of text: what was ever read to train on; absent where that is not known. */
  filesRead?(): readonly string[] | undefined;
  /** Of text to train on: makes a loss per token one per byte. */
  readonly tokensPerByte?: number | undefined;
  /** Of text to train on: where its tokens lie, for a program that reads them by itself; `given` where windows would be wrong. */
  tokenFile?(): (TokenFile & { readonly samples?: 'given' }) | undefined;
  /** Where the training samples come from, in the order that the seed decides. */
  source(order: { readonly seed: string; readonly position: number }): SampleSource;
  /** What there is to train on, by units; present where the reader was asked for them. */
  units?(): UnitData;
  /** What is open for it is closed at its end. Throws `EngineError` `no-data`, or as reading does. */
  batches(request: EvaluationRequest): Promise<EvaluationBatches>;
  /** Of rows: all of one side of the split. `groups` has the marks of privacy units, whose rows are adjacent. */
  side?(part: 'training' | 'held-out', batch: number): AsyncIterable<EvaluationBatch>;
  /** Of text: some samples of each side. `order` is that of `source`. With the part `all`, all count as held out. */
  examples?(request: EvaluationRequest, order: Parameters<RunData['source']>[0]): Promise<TextExamples>;
  /** What rows there are; absent for text, and when there is nothing to train on. */
  readonly samples?: SamplesReport | undefined;
  /** Of a table in a run with secure aggregation: the label, the columns other than text, and the duration, as they were read. */
  readonly exactRows?:
    | {
        readonly count: number;
        readonly variables: number;
        /** A number, or the index of a category. NaN if it is missing. */
        valueAt(variable: number, row: number): number;
        readonly patients: BigUint64Array | undefined;
        /** Whether `patients` is a guess, from a column that the schema does not name. */
        readonly hasUndeclaredPatients?: boolean;
        readonly skipped?: Readonly<Record<'label' | 'duration' | 'invalid', number>>;
      }
    | undefined;
  /** Of the samples and their split, in hex; absent when there is nothing to train on. */
  digest?(): Promise<string>;
  /** What was found in text files; absent for other samples, and when there is nothing to train on. */
  readonly report?: TextsReport | undefined;
  /** Nothing can be read afterwards; absent where nothing is open. */
  close?(): void;
}
