/** A classifier of images or arrays: the built-in CNN, or the founder's ONNX model. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { classesSchema, createRandom, namesInWords, problemOfClassMap } from '@murmuration/base';
import type { ImageClasses } from '@murmuration/datasets';
import { freshNonce } from '@murmuration/peer';
import { type FileModel, modelFromFile } from '@murmuration/run';
import { nameFlag } from '../../commands/choose-model.ts';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { frozenBitsOf } from '../../commands/init-options.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { whyPrivate } from '../../commands/private-data.ts';
import { trainingRequest } from '../../commands/training-options.ts';
import { printError } from '../../print-error.ts';
import { printable } from '../../terminal/text-width.ts';
import { counted } from '../../words/format.ts';
import { classesInWords } from '../../words/samples-in-words.ts';
import type { StatusRow } from '../../words/status-rows.ts';
import type { TrainOptions } from '../terms/train-options.ts';
import { recipes } from './recipes.ts';
import { refusal } from './refusal.ts';
import type { Task, TaskMaker } from './task.ts';

interface Classes {
  readonly names: readonly string[];
  /** Whether the names come from the founder's data. */
  readonly areFound: boolean;
}

/** `declared` names count before `found` ones. Refuses what the founder's own peer would refuse, before there is a run. */
async function settleClasses(
  declared: readonly string[] | undefined,
  found: readonly string[] | undefined,
  images: ImageClasses | undefined,
  options: TrainOptions,
): Promise<Classes> {
  const remedy = 'List the classes of all peers with --classes, such as --classes benign,malignant.';
  const reason = !declared && options.data && (await whyPrivate(options));
  if (reason)
    throw refusal(
      `Cannot take class names from private data: ${reason}, and all peers would see them. ${remedy}`,
    );
  const names = declared ?? found;
  if (!names) throw refusal(`Cannot name the classes: there is no --data. ${remedy}`);
  if (!classesSchema.safeParse(names).success)
    throw refusal(
      `Cannot take class names from ${options.data}: a classifier needs 2 to 32,768 names of 1 to 256 characters, ` +
        `but the data have ${namesInWords(names) || 'none'}. ${remedy}`,
    );
  const problem = problemOfClassMap(names, dataSettingsIn(options).classMap);
  if (problem) throw refusal(problem);
  images?.check(names);
  return { names, areFound: !declared };
}

function classesRow({ names, areFound }: Classes, { json }: TrainOptions): StatusRow {
  const list = printable(classesInWords(names));
  const notice = 'all peers will see these names';
  if (areFound && json) printError(`Classes from --data: ${list}; ${notice}.`);
  return { name: 'classes', parts: [list, ...(areFound ? [`from --data: ${notice}`] : [])] };
}

async function cnnTask(images: ImageClasses | undefined, options: TrainOptions): Promise<Task> {
  const { prepareTraining } = await import('@murmuration/autodiff');
  const { cnn } = await import('@murmuration/onnx');
  const classes = await settleClasses(options.classes, images?.names, images, options);
  const { model: graph, parameters } = prepareTraining(
    cnn(classes.names.length, createRandom(freshNonce())),
    {
      loss: { kind: 'cross-entropy' },
      trains: { kind: 'all' },
    },
  );
  return {
    recipe: 'images',
    name: 'image classifier',
    model: { graph, parameters, isRandom: true, data: { kind: 'arrays', classes: [...classes.names] } },
    rows: [
      { name: 'model', parts: ['CNN on 32 × 32 pixels', counted(parameters.length, 'parameter')] },
      classesRow(classes, options),
    ],
  };
}

/** Integer labels that the model has outputs for keep its head, since other peers may have the remaining classes. */
function namesFor(count: number, found: readonly string[] | undefined): readonly string[] {
  const indices = Array.from({ length: count }, (_, index) => String(index));
  const known = new Set(indices);
  return !found || found.every((name) => known.has(name)) ? indices : found;
}

/** A graph that was exported with a fixed batch size reaches the recipe's by gradient accumulation. */
function stepFor({ model: { graph } }: FileModel, options: TrainOptions): Partial<TrainOptions> {
  const batch = graph.graph.inputs.find(({ name }) => name === 'targets')?.shape?.[0];
  if (typeof batch !== 'number') return {};
  const { usual, private: noised } = recipes.pretrained;
  const wanted = {
    batch: 1,
    accumulate: 1,
    ...usual,
    ...((options.privacy || options.askPrivacy) && noised),
  };
  const accumulate = Math.ceil((wanted.batch * wanted.accumulate) / batch);
  return { batch, accumulate: options.accumulate > 1 ? options.accumulate : accumulate };
}

function checkLogits(file: string, { model: { graph } }: FileModel): void {
  const [output, ...others] = graph.graph.outputs.filter(({ name }) => name !== 'loss');
  const last = graph.graph.nodes.find(({ outputs }) => outputs[0] === output?.name);
  if (last?.operator === 'Softmax' && others.length === 0)
    throw refusal(
      `Cannot fine-tune ${file}: it ends in a Softmax, but cross-entropy needs logits. Export the model without that layer.`,
    );
}

/** `listed`: the names in a `classes.txt` beside arrays. */
async function fileTask(
  file: string,
  images: ImageClasses | undefined,
  listed: readonly string[] | undefined,
  options: TrainOptions,
): Promise<Task> {
  const request = {
    file,
    ...trainingRequest({ loss: { kind: 'cross-entropy' }, ...options }),
    frozenBits: frozenBitsOf[options.frozenBits ?? '32'],
  };
  const plain = await modelFromFile(request).catch(nameFlag);
  const count = plain.classCount;
  const { data } = plain.model;
  if (count !== undefined) checkLogits(file, plain);
  const classes =
    count === undefined
      ? undefined
      : await settleClasses(
          options.classes ?? (data.kind === 'arrays' ? data.classes : undefined),
          options.data && namesFor(count, images?.names ?? listed),
          images,
          options,
        );
  const names = classes?.names ?? options.classes;
  const replacesHead = count !== undefined && names?.length !== count;
  const chosen = names
    ? await modelFromFile({ ...request, classes: names, replacesHead }).catch(nameFlag)
    : plain;
  const head = replacesHead ? [`new head for ${names?.length} classes instead of ${count}`] : [];
  return {
    recipe: 'pretrained',
    name: options.name,
    model: chosen.model,
    options: stepFor(chosen, options),
    rows: [
      { name: 'model', parts: [options.name, ...head] },
      ...(classes ? [classesRow(classes, options)] : []),
    ],
  };
}

export const imageTask: TaskMaker = async (model, options) => {
  const { classes, label, data = [], privacy } = options;
  if (label !== undefined || (model !== undefined && !/\.onnx$/i.test(model))) return undefined;
  const isSure = model !== undefined || classes !== undefined;
  if (data.length > 1 && isSure)
    throw refusal(
      `Cannot use ${data.join(', ')}: images and arrays are read from a single folder. Pass only one.`,
    );
  const { listImageClasses, readClassNames } = await import('@murmuration/datasets');
  const [path] = isSure ? settledDataPaths(data) : data;
  if (path !== undefined && model !== undefined && existsSync(join(path, 'targets.npy')))
    return fileTask(model, undefined, readClassNames([path]), options);
  const map = dataSettingsIn(options).classMap;
  const images =
    path === undefined
      ? undefined
      : listImageClasses(path, { map, unitField: privacy ? privacy.unit : undefined, isSure });
  if (!images && !isSure) return undefined;
  if (!images && path !== undefined)
    throw refusal(
      `Cannot train a classifier on ${path}: it has no images${model ? ' and no targets.npy' : ''}. ` +
        (model
          ? 'Pass a folder of images, or of one .npy file for each model input. For text, use `murmur init --model`.'
          : 'Pass a folder of images, name the label column of a table with --label, or name an ONNX model for arrays.'),
    );
  if (!images && !options.observer)
    throw refusal('There is no training data. Pass --data with a folder of images, or --observer.');
  return model === undefined ? cnnTask(images, options) : fileTask(model, images, undefined, options);
};
