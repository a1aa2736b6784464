/**
 * What a model is fed with. `RunData` is what a peer has: it tells the shape of a sample, gives a source of training
 * samples, and batches to evaluate on. Each kind of samples has a reader that makes it (`readers.ts`).
 */

import { EngineError, type TextSettings } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/onnx';
import type { ArrayType } from '../arrays/npy.ts';
import type { TokenFile } from '../corpus/stored-stream.ts';
import { inputValuesMax } from '../defaults.ts';
import type { MeasuredPart, SamplesReport, TextsReport } from './reports.ts';
import type { UnitData } from './unit-samples.ts';

/** Values of an input, row-major; bool is 0 or 1 in bytes. */
export type InputArray = Float32Array | BigInt64Array | Int32Array | Uint8Array;

/** One input's values with their shape; the first dimension counts the samples. */
export interface InputValues {
  readonly type: ArrayType;
  readonly shape: readonly number[];
  readonly data: InputArray;
}

/** Values by input name. */
export type Inputs = Readonly<Record<string, InputValues>>;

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
}

/** Samples to measure the loss on. */
export interface EvaluationBatch {
  readonly inputs: Inputs;
  /** What the mean loss of the batch is weighted by: tokens of text, samples of arrays. */
  readonly weight: number;
  /** Bytes of text that are predicted; of arrays, bytes read. */
  readonly bytes: number;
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
  /** What rows there are; absent for text, and when there is nothing to train on. */
  readonly samples?: SamplesReport | undefined;
  /** What was found in text files; absent for other samples, and when there is nothing to train on. */
  readonly report?: TextsReport | undefined;
  /** Nothing can be read afterwards; absent where nothing is open. */
  close?(): void;
}

const arrayTypes: Readonly<Record<ArrayType, (length: number) => InputArray>> = {
  float32: (length) => new Float32Array(length),
  int64: (length) => new BigInt64Array(length),
  int32: (length) => new Int32Array(length),
  uint8: (length) => new Uint8Array(length),
  bool: (length) => new Uint8Array(length),
};

/** Whether values of a graph's type can be fed. */
export const isArrayType = (type: string): type is ArrayType => Object.hasOwn(arrayTypes, type);

/** Zeros for an input of a type and shape. Throws `EngineError` `bad-samples` for more values than `inputValuesMax`. */
export function createInput(type: ArrayType, shape: readonly number[]): InputValues {
  const length = shape.reduce((product, size) => product * size, 1);
  if (!(length <= inputValuesMax))
    throw new EngineError(
      `An input of shape [${shape}] exceeds the limit of ${inputValuesMax} values. ` +
        'Use a smaller batch or smaller samples.',
      {
        code: 'bad-samples',
        shape,
      },
    );
  return { type, shape, data: arrayTypes[type](length) };
}

/** Inputs as declared, with numbers for their symbols. */
export interface SizedInputs {
  readonly shapes: Readonly<Record<string, readonly number[]>>;
  /** The number of each symbol. */
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * Gives a model's data inputs the shapes [batch, …sample]. Throws `EngineError` `bad-samples` for an input without
 * samples, a declared shape that differs, or a symbol that stands for two sizes.
 */
export function sizeInputs(
  declared: readonly ValueInfo[],
  batch: number,
  sampleShapes: Readonly<Record<string, readonly number[]>>,
): SizedInputs {
  const sizes: Record<string, number> = {};
  const shapes = declared.map(({ name, shape }): [string, readonly number[]] => {
    const bad = (expected: string, got: string): never => {
      throw new EngineError(`The data do not match model input ${name}: expected ${expected}, got ${got}.`, {
        code: 'bad-samples',
        input: name,
      });
    };
    const sample = Object.hasOwn(sampleShapes, name) ? sampleShapes[name] : undefined;
    if (!sample) return bad('samples with that name', `${Object.keys(sampleShapes).join(', ') || 'none'}`);
    const actual = [batch, ...sample];
    if (shape && shape.length !== actual.length) bad(`shape [${shape}]`, `[${actual}]`);
    shape?.forEach((dimension, axis) => {
      const size = actual[axis] as number;
      const wanted = typeof dimension === 'number' ? dimension : (sizes[dimension] ?? size);
      if (wanted !== size) bad(`${wanted} as dimension ${axis} of [${shape}]`, `${size} in [${actual}]`);
      if (typeof dimension === 'string' && dimension !== '?') sizes[dimension] = size;
    });
    return [name, actual];
  });
  return { shapes: Object.fromEntries(shapes), sizes };
}
