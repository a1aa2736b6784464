import { weightsSeedOf } from '@murmuration/base';
import { mayHoldImages } from '@murmuration/datasets';
import type { Trainable } from '@murmuration/graph';
import {
  classifierGraphOf,
  type ImageClassifier,
  imageClassifierOf,
  isImageModel,
  openCheckpoint,
  preprocessingOf,
} from '@murmuration/models';
import { freshNonce, type RunModel } from '@murmuration/peer';
import { encoderDefaults, imageEncoderPresets, imageFeatureScaleMax } from '@murmuration/recipe/presets';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { configOf, resolveModel, trainingUse } from '../../create/resolve-model.ts';
import { withAdapterOverrides } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { trainableClassifier } from '../../prepare/classifier-from-encoder.ts';
import { fitsProbe, outputShapeOf, withProbe } from '../../prepare/with-probe.ts';
import { classesOfImages } from '../recipes/image-classes.ts';
import { estimateForImages, probeRecipe, wantsProbe } from '../recipes/probe.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import type { PreparedTask, Task } from './task.ts';

/** The model's `config.json` decides. It is downloaded for that only if the request could be about images. */
async function matches(request: Request): Promise<boolean> {
  const { label, classes, data = [] } = request;
  const mayDownload = (): boolean =>
    label === undefined &&
    (classes !== undefined || data.some((path) => /\.[ct]sv$/i.test(path) || mayHoldImages(path, false)));
  return isImageModel(await configOf(request, mayDownload));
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
  const labels = await classesOfImages(request, `Pass a folder of images, which ${model} reads.`, true);
  const { classes, multiLabel } = labels;
  const use = { ...trainingUse({ train: encoderDefaults.train, ...request }), isImageModel: true };
  const { path, name } = await resolveModel(model, use, request);
  const seed = weightsSeedOf(request, freshNonce());
  const classifier = imageClassifierOf(openCheckpoint(path), classes, seed, {
    multiLabel: multiLabel !== undefined,
  });
  const { resize } = preprocessingOf(classifier);
  if (wantsProbe(request) && !classifier.keepsOutput && fitsProbe(classifier)) {
    const { head } = classifier;
    const train = { kind: 'pattern', patterns: head } as const;
    const layer = trainableClassifier(classifierGraphOf(classifier), {
      head,
      trains: train,
      frozenBits,
      seed,
    });
    const radius = imageFeatureScaleMax * Math.sqrt(outputShapeOf(classifier)[1] ?? 1);
    const probed: RunModel = {
      ...withProbe(layer, head, { radius, offset: 0 }),
      data: { kind: 'arrays', classes, resize },
    };
    const estimate = estimateForImages(probed, request);
    return {
      model: probed,
      recipe: { ...probeRecipe('images', request), train },
      fixed: { model: path },
      facts: { model: name, head: 'new', ...(estimate && { probeEstimate: estimate }) },
    };
  }
  const train = request.train ?? usualTraining(classifier, request);
  const trains = withAdapterOverrides(train, request.set);
  if (trains.kind === 'lora' && classifier.lastStage !== undefined)
    throw badOption(
      `Cannot train ${name} with LoRA: it has convolutions instead of matrices. Omit --train to train its last stage, or pass --train all.`,
    );
  const graph = classifierGraphOf(classifier);
  const weights = trainableClassifier(graph, {
    head: classifier.head,
    trains,
    frozenBits,
    seed,
    multiLabel,
  });
  return {
    model: { ...weights, data: { kind: 'arrays', ...labels, resize } },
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
