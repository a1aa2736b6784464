import type { FrozenBits } from '@murmuration/autodiff';
import { isCheckpoint } from '@murmuration/checkpoints';
import { pathModel, textModel } from '@murmuration/peer';
import {
  type FileModel,
  type MadeVocabulary,
  makeVocabulary,
  modelFromFile,
  RunError,
} from '@murmuration/run';
import { readTokenizer } from '@murmuration/training';
import { CliError } from '../errors.ts';
import { printError } from '../print-error.ts';
import { withProgressBar } from '../terminal/progress-bar.ts';
import { settledDataPaths } from './data-paths.ts';
import { strayOption, type TrainingOptions, trainingRequest } from './training-options.ts';

/** What `murmur init` says about the model: a file, or the sizes of a fresh transformer. */
export interface ModelOptions extends TrainingOptions {
  readonly model?: string;
  readonly batch: number;
  readonly context: number;
  /** Micro-batches per inner step. */
  readonly accumulate: number;
  readonly width: number;
  readonly layers: number;
  readonly heads: number;
  /** Share of the parameters that are each peer's own part. */
  readonly parts?: number;
  /** Tokens of a vocabulary that is made of `texts`. */
  readonly vocabulary?: number;
  readonly texts?: readonly string[];
  /** Bits of the matrices that do not train; by the file unless given. */
  readonly frozenBits?: FrozenBits;
  readonly classes?: readonly string[];
  readonly thinking?: 'on' | 'off';
  /** Whether the command line says it, or it is a default. */
  isGiven(option: 'batch' | 'context' | 'accumulate'): boolean;
}

/** The model, and what its new vocabulary costs each language. */
export interface ChosenModel extends FileModel {
  readonly costs?: MadeVocabulary['costs'];
  readonly accumulate?: number;
}

/**
 * Beside the weights of an open model, what a step keeps of its samples is the most of an engine's memory. So unless
 * somebody chose, adapters take their samples one by one: SmolLM2-135M in 0.6 GB, and not 1.4.
 */
function stepOf({
  batch,
  accumulate,
  train,
  isGiven,
}: ModelOptions): Pick<ModelOptions, 'batch' | 'accumulate'> {
  const isChosen = isGiven('batch') || isGiven('accumulate');
  return isChosen || train?.kind !== 'lora'
    ? { batch, accumulate }
    : { batch: 1, accumulate: batch * accumulate };
}

/** A tokenizer for a fresh transformer, unless each byte is a token. */
async function chooseTokenizer({
  vocabulary,
  texts,
  tokenizer,
}: ModelOptions): Promise<Partial<MadeVocabulary>> {
  if (vocabulary === undefined) {
    const chosen = readTokenizer(tokenizer);
    return chosen ? { tokenizer: chosen } : {};
  }
  if (tokenizer !== undefined)
    throw new CliError('Cannot combine --vocabulary and --tokenizer. Pass only one of them.', {
      code: 'bad-option',
    });
  if (texts === undefined)
    throw new CliError('--vocabulary requires --texts, the text to train the tokenizer on.', {
      code: 'bad-option',
    });
  return makeVocabulary({ vocabulary, texts: settledDataPaths(texts, '--texts') }).catch(nameFlag);
}

/** The model that a new run trains. Throws `CliError` `bad-option`, and what reading and preparing a file throws. */
export async function chooseModel(options: ModelOptions): Promise<ChosenModel> {
  const { model: file, batch, context, width, layers, heads, isGiven } = options;
  if (file !== undefined) {
    const isOpen = isCheckpoint(file);
    const step = isOpen ? stepOf(options) : options;
    const chosen = await withProgressBar('checking weights', (onProgress) =>
      modelFromFile({
        streams: true,
        onProgress,
        file,
        samples: options.samples,
        tokenizer: options.tokenizer,
        thinking: options.thinking && options.thinking === 'on',
        classes: options.classes,
        ...trainingRequest(options),
        frozenBits: options.frozenBits ?? (isOpen ? 'auto' : 32),
        batch: isGiven('batch') || step.batch !== batch ? step.batch : undefined,
        context: isGiven('context') ? context : undefined,
      }),
    ).catch(nameFlag);
    if (chosen.replacesStop)
      printError(
        "Note: this base model was not trained on its chat template's end-of-turn token, so turns end with its EOS token. Its Instruct version needs less data to chat.",
      );
    return { ...chosen, accumulate: step.accumulate };
  }
  const stray = strayOption(options) ?? (options.classes && 'classes');
  if (stray) throw new CliError(`--${stray} requires --model.`, { code: 'bad-option' });
  if (width % heads !== 0)
    throw new CliError(`--heads must be a divisor of --width (${width}), got ${heads}.`, {
      code: 'bad-option',
    });
  const { parts: partShare } = options;
  if (partShare && (width / heads) % 2 !== 0)
    throw new CliError(`--parts needs heads of an even size, but --width ÷ --heads is ${width / heads}.`, {
      code: 'bad-option',
    });
  const { tokenizer, costs } = await chooseTokenizer(options);
  const sizes = { context, width, layers, heads, tokenizer };
  return {
    model: partShare ? pathModel({ ...sizes, partShare }) : textModel(sizes),
    tied: [],
    batch,
    ...(costs && { costs }),
  };
}

/** What the library calls an option is a flag here. */
export function nameFlag(cause: unknown): never {
  if (!(cause instanceof RunError) || cause.facts.option === undefined) throw cause;
  throw new CliError(`--${cause.message}`, { code: 'bad-option' }, { cause });
}
