import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ImageClasses, readClassNames } from '@murmuration/datasets';
import { modelNameOf } from '@murmuration/models';
import { onnxPresets } from '@murmuration/recipe/presets';
import { nameFlag } from '../../create/choose-model.ts';
import type { Request } from '../../create/request.ts';
import type { TaskSettings } from '../../create/settings.ts';
import { trainingRequest } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { type FileModel, modelFromFile } from '../../prepare/model-from-file.ts';
import { folderOf, imagesIn, settleClasses } from '../recipes/image-classes.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import type { PreparedTask, Task } from './task.ts';

/** Integer labels that the model has outputs for keep its head, since other peers may have the remaining classes. */
function namesFor(count: number, found: readonly string[] | undefined): readonly string[] {
  const indices = Array.from({ length: count }, (_, index) => String(index));
  const known = new Set(indices);
  return !found || found.every((name) => known.has(name)) ? indices : found;
}

/** A graph that was exported with a fixed batch size reaches the recipe's by gradient accumulation. */
function stepFor({ model: { graph } }: FileModel, request: Request): TaskSettings {
  const batch = graph.graph.inputs.find(({ name }) => name === 'targets')?.shape?.[0];
  if (typeof batch !== 'number') return {};
  const { batch: wanted = 1, accumulate = 1 } = supervisedRecipe(onnxPresets, request);
  return { batch, accumulate: request.accumulate ?? Math.ceil((wanted * accumulate) / batch) };
}

function checkLogits(file: string, { model: { graph } }: FileModel): void {
  const [output, ...others] = graph.graph.outputs.filter(({ name }) => name !== 'loss');
  const last = graph.graph.nodes.find(({ outputs }) => outputs[0] === output?.name);
  if (last?.operator === 'Softmax' && others.length === 0)
    throw badOption(
      `Cannot fine-tune ${file}: it ends in a Softmax, but cross-entropy needs logits. Export the model without that layer.`,
    );
}

/** The labels of the founder's images, or those in a `classes.txt` beside arrays. */
function labelsOf(request: Request): {
  readonly images?: ImageClasses;
  readonly labels?: readonly string[] | undefined;
} {
  const path = folderOf(request);
  if (path === undefined) return {};
  if (existsSync(join(path, 'targets.npy'))) return { labels: readClassNames([path]) };
  const images = imagesIn(path, request);
  if (images) return { images, labels: images.names };
  throw badOption(
    `Cannot train a classifier on ${path}: it has no images and no targets.npy. ` +
      'Pass a folder of images, or of one .npy file for each model input. For text, use `murmur init --model`.',
  );
}

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  const { model: file, frozenBits = 32 } = request;
  const { images, labels } = labelsOf(request);
  const options = { file, frozenBits, ...trainingRequest({ loss: { kind: 'cross-entropy' }, ...request }) };
  const plain = await modelFromFile(options).catch(nameFlag);
  const count = plain.classCount;
  const { data } = plain.model;
  if (count !== undefined) checkLogits(file, plain);
  const declared = request.classes ?? (data.kind === 'arrays' ? data.classes : undefined);
  const classes =
    count === undefined
      ? request.classes
      : await settleClasses(declared, request.data && namesFor(count, labels), images, request);
  const replacesHead = count !== undefined && classes?.length !== count;
  const chosen = classes ? await modelFromFile({ ...options, classes, replacesHead }).catch(nameFlag) : plain;
  return {
    model: chosen.model,
    recipe: supervisedRecipe(onnxPresets, request),
    fixed: stepFor(chosen, request),
    facts: { model: modelNameOf(file), train: options.trains, head: replacesHead ? 'new' : 'kept' },
  };
}

/** The founder's ONNX model, fine-tuned on images or arrays. */
export const onnx: Task = { matches: ({ model = '' }) => /\.onnx$/i.test(model), prepare };
