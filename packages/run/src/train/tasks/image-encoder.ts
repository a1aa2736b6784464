import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Trainable } from '@murmuration/autodiff';
import { weightsSeedOf } from '@murmuration/base/internal';
import { classifierGraphOf, openCheckpoint, readConfig } from '@murmuration/checkpoints';
import {
  type ImageClassifier,
  imageClassifierOf,
  isImageModel,
  preprocessingOf,
} from '@murmuration/checkpoints/internal';
import { mayHoldImages } from '@murmuration/datasets/internal';
import { freshNonce } from '@murmuration/peer';
import { encoderDefaults, imageEncoderPresets } from '@murmuration/recipe/presets';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { resolveModel, trainingUse } from '../../create/resolve-model.ts';
import { withAdapterOverrides } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { trainableClassifier } from '../../prepare/classifier-from-encoder.ts';
import { classesOfImages } from '../recipes/image-classes.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import type { PreparedTask, Task } from './task.ts';

/** The model's `config.json` decides. It is downloaded for that only if the request could be about images. */
async function matches({ model, label, classes, data = [], signal }: Request): Promise<boolean> {
  if (model === undefined) return false;
  const file = join(model, 'config.json');
  if (existsSync(model)) return existsSync(file) && isImageModel(readConfig(file, model));
  const { findConfig } = await import('@murmuration/hub/internal');
  const mayDownload = (): boolean =>
    label === undefined &&
    (classes !== undefined || data.some((path) => /\.[ct]sv$/i.test(path) || mayHoldImages(path, false)));
  return isImageModel((await findConfig(model, { mayDownload, signal })) ?? {});
}

/** Noise grows with the number of parameters, so a private run trains no convolutions. */
function usualTraining({ lastStage }: ImageClassifier, request: Request): Trainable {
  if (lastStage === undefined) return encoderDefaults.train;
  return { kind: 'pattern', patterns: [`${lastStage}*${isPrivateRun(request) ? '.normalization.*' : ''}`] };
}

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  const { model, frozenBits = 'auto' } = request;
  if (request.label !== undefined)
    throw badOption(
      `Cannot use --label with the image model ${model}. Use one folder per class, or name the table's column "label".`,
    );
  const classes = await classesOfImages(request, `Pass a folder of images, which ${model} reads.`);
  const use = { ...trainingUse({ train: encoderDefaults.train, ...request }), isImageModel: true };
  const { path, name } = await resolveModel(model, use, request);
  const seed = weightsSeedOf(request, freshNonce());
  const classifier = imageClassifierOf(openCheckpoint(path), classes, seed);
  const { resize } = preprocessingOf(classifier);
  const train = request.train ?? usualTraining(classifier, request);
  const trains = withAdapterOverrides(train, request.set);
  if (trains.kind === 'lora' && classifier.lastStage !== undefined)
    throw badOption(
      `Cannot train ${name} with LoRA: it has convolutions instead of matrices. Omit --train to train its last stage, or pass --train all.`,
    );
  const graph = classifierGraphOf(classifier);
  const weights = await trainableClassifier(graph, { head: classifier.head, trains, frozenBits, seed });
  return {
    model: { ...weights, data: { kind: 'arrays', classes, resize } },
    recipe: {
      ...supervisedRecipe(imageEncoderPresets[train.kind === 'lora' ? 'lora' : 'weights'], request),
      train,
    },
    fixed: { model: path },
    facts: {
      model: name,
      train,
      head: classifier.keepsOutput ? 'kept' : 'new',
      ...(classifier.changedClasses && { changedClasses: classifier.changedClasses }),
    },
  };
}

/** A pretrained image model of Hugging Face, fine-tuned as a classifier on a folder of images. */
export const imageEncoder: Task = { matches, prepare };
