import { conflictIn, unpredicted, weightsSeedOf, withHint } from '@murmuration/base';
import { findClips, holdsClips, noClips, readClips, spreadOver } from '@murmuration/datasets';
import { countOf } from '@murmuration/graph';
import {
  type Checkpoint,
  isSpeechModel,
  openCheckpoint,
  speechGraphOf,
  vocabularyOf,
} from '@murmuration/models';
import { freshNonce, nameTokenizer } from '@murmuration/peer';
import { speechDefaults, speechPreset } from '@murmuration/recipe/presets';
import type { TokenizerSource } from '@murmuration/tokenizer';
import { detectLanguage } from '@murmuration/training';
import { generationThreads } from '../../chat/chosen-model.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { notify, warn } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { configOf, resolveModel, trainingUse } from '../../create/resolve-model.ts';
import { withAdapterOverrides } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { trainableModel } from '../../prepare/classifier-from-encoder.ts';
import { weightsOf } from '../recipes/supervised.ts';
import type { PreparedTask, Task } from './task.ts';

/** The model's `config.json` decides. It is downloaded for that only if the request could be about speech. */
async function matches(request: Request): Promise<boolean> {
  const { model = '', data = [] } = request;
  const mayDownload = (): boolean => /whisper/i.test(model) || holdsClips(data);
  return isSpeechModel(await configOf(request, mayDownload));
}

/** Some clips from all over the data. */
async function sampledClips(request: Request): Promise<readonly Float32Array[]> {
  const { data, field } = request;
  if (!data) return [];
  const found = findClips(settledDataPaths(data), field ?? undefined);
  const [sounds, skipped]: [Float32Array[], (typeof found.skipped)[number][]] = [[], [...found.skipped]];
  const usable = found.clips.filter(({ isTest }) => !isTest);
  for (const clips of [spreadOver(usable, speechDefaults.detectedClips), usable])
    for await (const { samples } of readClips(sounds.length > 0 ? [] : clips, (each) => skipped.push(each)))
      if (sounds.push(samples) === speechDefaults.detectedClips) break;
  if (sounds.length === 0 || usable.length < 2) throw noClips(data, skipped);
  for (const warning of found.warnings) warn(request, warning);
  if (skipped.length > 0)
    notify(
      request,
      withHint(
        `Note: ${usable.length} clips have a transcript, and some files are skipped.`,
        '`murmur data show` lists them.',
      ),
    );
  return sounds;
}

const weightsIn = ({ tensors }: Checkpoint): number =>
  tensors.values().reduce((sum, { shape }) => sum + countOf(shape), 0);

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  const { model, train = speechDefaults.train, privacy, askPrivacy, sites } = request;
  const conflict = conflictIn({ speech: true, privacy, askPrivacy, secure: sites });
  if (conflict) throw badOption(conflict.message);
  const sounds = await sampledClips(request);
  const use = { ...trainingUse({ ...request, train }), isSpeechModel: true };
  const { path, name } = await resolveModel(model, use, request);
  const checkpoint = openCheckpoint(path);
  const { languages, marks } = vocabularyOf(checkpoint.tokenizer);
  const { file, vocabulary } = checkpoint.tokenizer as TokenizerSource;
  // Without clips it is the first one, English.
  const language = await detectLanguage(checkpoint, sounds, generationThreads());
  const weights = trainableModel(speechGraphOf(checkpoint), weightsSeedOf(request, freshNonce()), {
    loss: { kind: 'cross-entropy', ignoreIndex: unpredicted },
    trains: withAdapterOverrides(train, request.set),
    frozenBits: request.frozenBits ?? (weightsIn(checkpoint) <= speechDefaults.exactWeightsMax ? 32 : 'auto'),
  });
  return {
    model: {
      ...weights,
      tokenizer: file,
      data: {
        kind: 'speech',
        tokenizer: nameTokenizer({ file, vocabulary }),
        language,
        marks: { ...marks, language: languages[language] as number },
      },
    },
    recipe: {
      ...speechPreset,
      ...weightsOf(request),
      ...(train.kind !== 'lora' && { learningRate: speechDefaults.fullLearningRate }),
      train,
    },
    fixed: { model: path },
    facts: { model: name, train },
  };
}

/** Whisper, fine-tuned with LoRA on recordings and their transcripts. */
export const speech: Task = { matches, prepare };
