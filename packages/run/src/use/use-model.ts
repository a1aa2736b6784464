/** The common model of a folder, whose peer may be running: its newest certified round. */

import type { ClassMap, FileSettings, TextSettings } from '@murmuration/base';
import type { MeasuredPart } from '@murmuration/datasets';
import type { Evaluation, GeneratedAnswers, Recitation } from '@murmuration/engine';
import type { OfflineRun, StateChoice } from '@murmuration/peer';
import type { ModelPlace, NewestModel, NewestModelOptions } from './newest-model.ts';
import { openNewestModel } from './open-model.ts';

/** The options of `evaluate` for the model in a data directory. */
export interface EvaluateOptions extends TextSettings, FileSettings, Omit<StateChoice, 'release'> {
  readonly directory: string;
  /** Files or folders of samples: one result each. */
  readonly data: readonly string[];
  /**
   * The split to evaluate. Defaults to `held-out` for the peer's training data, and to `all` for other data, so that
   * results are comparable across runs.
   */
  readonly part?: MeasuredPart;
  readonly threads?: number;
  /** Conversations to answer, and passages of each side to test for recitation: 64 unless given, at most 1,024. 0 skips both, and `bitsPerByteBefore`. */
  readonly examples?: number | undefined;
  /** Replaces the peer's saved map of labels to classes. */
  readonly classMap?: ClassMap | undefined;
  /** Also writes the results as an offline HTML page to this path. Refused for data that differential privacy protects. */
  readonly report?: string | undefined;
}

/**
 * The options of `evaluate` for a language model on disk, pretrained or from `exportModel`. All text is evaluated,
 * because no run defines a validation split.
 */
export interface EvaluateFileOptions
  extends TextSettings,
    FileSettings,
    Pick<EvaluateOptions, 'data' | 'examples'> {
  readonly file: string;
}

/** What `evaluate` adds for a speech model. */
export interface SpeechFigures {
  /** Character and word error rates from 0 to 1, in lower case and without punctuation. Combining marks count. */
  readonly cer: number;
  readonly wer: number;
  /** The same of the base model. */
  readonly cerBefore?: number;
  readonly werBefore?: number;
  /** The number of clips, and of those whose transcript was cut off because it repeated itself. */
  readonly transcribed: number;
  readonly loops: number;
  /** For the peer's own data: the sentences whose second half the model writes after the first, without audio. */
  readonly recitedSentences?: Readonly<
    Record<'training' | 'heldOut', { readonly sentences: number; readonly recited: number }>
  >;
}

/** The loss and metrics of `evaluate` for one data path. */
export interface EvaluatedData extends Evaluation, Partial<SpeechFigures> {
  readonly data: string;
  /** With `recall`: that of the base model. */
  readonly recallBefore?: number;
  /** Of a pretrained language model: `bitsPerByte` of the base model. */
  readonly bitsPerByteBefore?: number | undefined;
  /** The evaluation of generated answers, for conversations. */
  readonly answers?: GeneratedAnswers;
  /** Verbatim memorization, for the peer's training text. */
  readonly recitation?: Recitation;
}

export const temperatureDefault = 0.8;

/** The options of `generate`. */
export type GenerateOptions = ModelPlace &
  Pick<NewestModelOptions, 'best' | 'round' | 'exact'> & {
    readonly prompt?: string;
    /** The maximum output length in bytes; 200 by default. */
    readonly bytes?: number;
    /** 0 is greedy decoding; 0.8 by default. */
    readonly temperature?: number;
    /** The same seed gives the same text. */
    readonly seed?: string;
  };

export async function withOffline<T>(
  options: Pick<EvaluateOptions, 'directory' | 'threads' | 'classMap' | keyof FileSettings> &
    StateChoice & { readonly isReader?: boolean },
  work: (offline: OfflineRun) => Promise<T>,
): Promise<T> {
  const { openOffline } = await import('@murmuration/peer');
  const offline = await openOffline(options);
  try {
    return await work(offline);
  } finally {
    await offline.close();
  }
}

/** Generates text with a loaded model; for a model with parts, also returns the name of the part used. */
export async function generateWith(
  model: NewestModel,
  options: Pick<GenerateOptions, 'prompt' | 'bytes' | 'temperature' | 'seed'>,
): Promise<{ readonly text: string; readonly part?: string | undefined }> {
  const { prompt = '', bytes = 200, temperature = temperatureDefault, seed = 'murmuration' } = options;
  const { promptOfText } = await import('@murmuration/training');
  const { writer, tokenizer, part } = await model.newest({ text: prompt });
  const { tokens } = promptOfText(tokenizer, prompt);
  const how = { bytesMax: bytes, temperature, seed, slides: true };
  const [written] = await writer.write([{ tokens, ends: [] }], how);
  return { text: written?.text ?? '', part };
}

/** Generates and returns a language model's continuation of a prompt. The peer may be running. */
export async function generate(options: GenerateOptions): Promise<string> {
  const { best, round, exact } = options;
  const model = await openNewestModel(options, { best, round, exact });
  try {
    return (await generateWith(model, options)).text;
  } finally {
    await model.close();
  }
}
