/** The common model of a folder, whose peer may be running: its newest certified round. */

import type { ClassMap, FileSettings, TextSettings } from '@murmuration/base';
import type { MeasuredPart } from '@murmuration/datasets';
import type { Evaluation } from '@murmuration/evaluator';
import type { GeneratedAnswers, Recitation } from '@murmuration/evaluator/internal';
import type { OfflineRun, StateChoice } from '@murmuration/peer';
import type { ModelPlace, NewestModel } from './newest-model.ts';
import { openNewestModel } from './open-model.ts';

export interface EvaluateOptions extends TextSettings, FileSettings {
  readonly directory: string;
  /** Files or folders of samples: one result each. */
  readonly data: readonly string[];
  /**
   * Unless given, `held-out` for what the folder's peer trains on, so that the model has not seen it, and `all` for
   * anything else, so that models of different runs are measured on the same.
   */
  readonly part?: MeasuredPart;
  /** The best round so far instead of the newest. */
  readonly best?: boolean | undefined;
  /** This certified round instead of the newest; 0 is the initial model. */
  readonly round?: number | undefined;
  /** Of a model with parts: the part to measure, whose weights the directory has. */
  readonly modelPart?: string | undefined;
  readonly threads?: number;
  /** Conversations to answer, and passages of each side to test for recitation: 64 unless given, at most 1,024. 0 skips both, and `bitsPerByteBefore`. */
  readonly examples?: number | undefined;
  /** Replaces the peer's saved map of labels to classes. */
  readonly classMap?: ClassMap | undefined;
  /** Also writes the results as an offline HTML page to this path. Refused for data that differential privacy protects. */
  readonly report?: string | undefined;
}

/**
 * A model of text in a file that `exportModel` wrote, or an open one on disk. All of the text is measured: the file tells
 * no run.
 */
export interface EvaluateFileOptions
  extends TextSettings,
    FileSettings,
    Pick<EvaluateOptions, 'data' | 'examples'> {
  readonly file: string;
}

export interface EvaluatedData extends Evaluation {
  readonly data: string;
  /** With `recall`: that of the base model. */
  readonly recallBefore?: number;
  /** Of a pretrained language model: `bitsPerByte` of the base model. */
  readonly bitsPerByteBefore?: number | undefined;
  /** Of conversations. */
  readonly answers?: GeneratedAnswers;
  /** Of the text that the peer trains on. */
  readonly recitation?: Recitation;
}

export const temperatureDefault = 0.8;

export type GenerateOptions = ModelPlace & {
  readonly prompt?: string;
  /** How many to write; 200 by default. */
  readonly bytes?: number;
  /** 0 takes the likeliest byte; 0.8 by default. */
  readonly temperature?: number;
  /** The same seed gives the same text. */
  readonly seed?: string;
  /** Of a folder: the best round so far instead of the newest. */
  readonly best?: boolean | undefined;
  /** This certified round instead of the newest; 0 is the initial model. */
  readonly round?: number | undefined;
  /** Computes with the weights as they are, not with large ones rounded to 8 bits. */
  readonly exact?: boolean | undefined;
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

/** Lets an open model continue a prompt. Of a model with parts it also returns the one that wrote. */
export async function generateWith(
  model: NewestModel,
  options: Pick<GenerateOptions, 'prompt' | 'bytes' | 'temperature' | 'seed'>,
): Promise<{ readonly text: string; readonly part?: string | undefined }> {
  const { prompt = '', bytes = 200, temperature = temperatureDefault, seed = 'murmuration' } = options;
  const { promptOfText } = await import('@murmuration/writer');
  const { writer, tokenizer, part } = await model.newest({ text: prompt });
  const { tokens } = promptOfText(tokenizer, prompt);
  const how = { bytesMax: bytes, temperature, seed, slides: true };
  const [written] = await writer.write([{ tokens, ends: [] }], how);
  return { text: written?.text ?? '', part };
}

/** Lets a model of text continue a prompt; returns what it wrote. The folder's peer may be running. */
export async function generate(options: GenerateOptions): Promise<string> {
  const model = await openNewestModel(options, {
    best: options.best,
    round: options.round,
    exact: options.exact,
  });
  try {
    return (await generateWith(model, options)).text;
  } finally {
    await model.close();
  }
}
