import { weightsSeedOf } from '@murmuration/base';
import { isCheckpoint } from '@murmuration/models';
import { freshNonce, pathModel, textModel } from '@murmuration/peer';
import { readTokenizer } from '@murmuration/training';
import { badOption, RunError } from '../errors.ts';
import { type MadeVocabulary, makeVocabulary } from '../prepare/make-vocabulary.ts';
import { type FileModel, modelFromFile } from '../prepare/model-from-file.ts';
import { settledDataPaths } from './data-paths.ts';
import { checkVocabularyTexts } from './private-data.ts';
import { beginStep, notify, warn } from './progress.ts';
import type { Request } from './request.ts';
import { type RunSettings, withDefaults } from './settings.ts';
import { strayOption, trainingRequest } from './training-request.ts';

/** The model, and what its new vocabulary costs each language. */
export interface ChosenModel extends FileModel {
  readonly costs?: MadeVocabulary['costs'];
  readonly accumulate: number;
}

/**
 * Beside the weights of an open model, what a step keeps of its samples is the most of an engine's memory. So unless
 * somebody chose, adapters take their samples one by one: SmolLM2-135M in 0.6 GB, and not 1.4.
 */
function stepOf(request: Request): Pick<RunSettings, 'batch' | 'accumulate'> {
  const { batch, accumulate, train } = withDefaults(request);
  const isChosen = 'batch' in request || 'accumulate' in request;
  return isChosen || train?.kind !== 'lora'
    ? { batch, accumulate }
    : { batch: 1, accumulate: batch * accumulate };
}

/** A tokenizer for a fresh transformer, unless each byte is a token. */
async function chooseTokenizer(request: Request): Promise<Partial<MadeVocabulary>> {
  const { vocabulary, texts, tokenizer, exclude, include } = request;
  if (vocabulary === undefined) {
    const chosen = readTokenizer(tokenizer);
    return chosen ? { tokenizer: chosen } : {};
  }
  if (tokenizer !== undefined)
    throw badOption('Cannot combine --vocabulary and --tokenizer. Pass only one of them.');
  if (texts === undefined)
    throw badOption('--vocabulary requires --texts, the text to train the tokenizer on.');
  await checkVocabularyTexts(request);
  const made = await makeVocabulary({
    vocabulary,
    texts: settledDataPaths(texts, '--texts'),
    exclude,
    include,
    sentMail: request.sentMail ?? undefined,
    speaker: request.speaker ?? undefined,
  }).catch(nameFlag);
  // With data, the patterns may be meant for those, and the peer warns.
  if (!request.data) for (const warning of made.warnings ?? []) warn(request, warning);
  return made;
}

/** The model that a new run trains. Throws `RunError` `bad-option`, and what reading and preparing a file throws. */
export async function chooseModel(request: Request): Promise<ChosenModel> {
  const options = withDefaults(request);
  const { model: file, batch, accumulate, context, width, layers, heads } = options;
  if (file !== undefined) {
    const isOpen = isCheckpoint(file);
    const step = isOpen ? stepOf(request) : options;
    const chosen = await modelFromFile({
      streams: true,
      onProgress: beginStep(request, 'checking', 'weights'),
      file,
      samples: options.samples,
      tokenizer: options.tokenizer,
      thinking: options.thinking && options.thinking === 'on',
      classes: options.classes,
      ...trainingRequest(options),
      frozenBits: options.frozenBits ?? (isOpen ? 'auto' : 32),
      batch: step.batch === batch ? request.batch : step.batch,
      context: request.context,
    }).catch(nameFlag);
    if (chosen.replacesStop)
      notify(
        request,
        "Note: this base model was not trained on its chat template's end-of-turn token, so turns end with its EOS token. Its Instruct version needs less data to chat.",
      );
    return { ...chosen, accumulate: step.accumulate };
  }
  const stray = strayOption(options) ?? (options.classes && 'classes');
  if (stray) throw badOption(`--${stray} requires --model.`);
  if (width % heads !== 0) throw badOption(`--heads must be a divisor of --width (${width}), got ${heads}.`);
  const { parts: partShare } = options;
  if (partShare && (width / heads) % 2 !== 0)
    throw badOption(`--parts needs heads of an even size, but --width ÷ --heads is ${width / heads}.`);
  const { tokenizer, costs } = await chooseTokenizer(options);
  const seed = weightsSeedOf(request, freshNonce());
  const sizes = { context, width, layers, heads, tokenizer };
  return {
    model: partShare ? pathModel({ ...sizes, partShare, seed }) : textModel(sizes),
    tied: [],
    batch,
    accumulate,
    ...(costs && { costs }),
  };
}

/** Names an option by its flag, as the other messages about a request do. */
export function nameFlag(cause: unknown): never {
  if (!(cause instanceof RunError) || cause.facts.option === undefined) throw cause;
  throw new RunError(`--${cause.message}`, { code: 'bad-option' }, { cause });
}
