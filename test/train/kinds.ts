/** Every kind of run that the commands create. Paths are relative to the folder of a test. */

import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { cnn, writeModel } from '@murmuration/graph';
import { openOffline } from '@murmuration/peer';
import type { TrainRequest } from '@murmuration/run';
import { writeFiles } from '../image-files.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { tinyEncoders } from '../tiny-encoders.ts';
import { tinyImages, writeImageModel } from '../tiny-image-models.ts';
import { spokenWords, writeTinyWhisper } from '../tiny-whisper.ts';
import { cohort, conversations, documents, type Files, followUps, images, notes, words } from './datasets.ts';

export interface Kind {
  /** `share` scales the training data. */
  data(share?: number): Files | Promise<Files>;
  writeModel?(folder: string): Promise<unknown>;
  /** What to train. */
  readonly job: Partial<TrainRequest>;
  /** Settings with which it learns within seconds. */
  readonly quick?: Partial<TrainRequest>;
  /** If its labels are noisy: settings under which the loss varies little from one round to the next. */
  readonly steady?: Partial<TrainRequest>;
  /** If its gradients need longer than others to outweigh the noise. */
  readonly privateRounds?: number;
  /** Declares what must not be derived from private data. */
  readonly declared?: Partial<TrainRequest>;
  /** Absent if it refuses differential privacy and secure aggregation. */
  readonly unit?: string;
  /** Where the export goes, the function in `outside.py` that opens it, and its data unless they are `test`. */
  readonly exported: readonly [path: string, reader: string, data?: string];
}

const chatModel = (folder: string) => writeTinyChatModel(join(folder, 'model'), words.join(' '));
const smallSteps = { batch: 16, accumulate: 1, steps: 1 };
const transformer = { width: 32, layers: 1, heads: 2, context: 32, learningRate: 0.01, ...smallSteps };

export const kinds: Readonly<Record<string, Kind>> = {
  'fine-tune': {
    data: conversations,
    writeModel: chatModel,
    job: { model: 'model' },
    quick: smallSteps,
    unit: 'conversation',
    exported: ['out', 'answers'],
  },
  part: {
    data: conversations,
    writeModel: chatModel,
    job: { model: 'model', name: 'birds', part: {} },
    quick: smallSteps,
    unit: 'conversation',
    exported: ['out', 'answers'],
  },
  pretrain: {
    data: documents,
    job: {},
    quick: transformer,
    unit: 'document',
    exported: ['out', 'text'],
  },
  'local-part': {
    data: documents,
    job: { parts: 0.8 },
    quick: transformer,
    unit: 'document',
    exported: ['out', 'text'],
  },
  table: {
    data: cohort,
    job: { label: 'outcome' },
    declared: { schema: 'test/test.csv' },
    unit: 'row',
    exported: ['model.onnx', 'table'],
  },
  survival: {
    data: followUps,
    job: { label: 'outcome', duration: 'days', horizon: 200 },
    steady: { learningRate: 0.01 },
    declared: { schema: 'test/test.csv' },
    unit: 'row',
    exported: ['model.onnx', 'survival'],
  },
  encoder: {
    data: notes,
    writeModel: (folder) =>
      writeFiles(
        join(folder, 'model'),
        Object.fromEntries(
          Object.entries(tinyEncoders.bert.files).map(([name, bytes]) => [
            name,
            Buffer.from(bytes, 'latin1'),
          ]),
        ),
      ),
    job: { model: 'model', label: 'outcome', field: 'note' },
    quick: { learningRate: 0.01, batch: 64, accumulate: 1 },
    declared: { classes: ['good', 'bad'] },
    unit: 'row',
    exported: ['out', 'notes'],
  },
  images: {
    data: images,
    job: {},
    quick: smallSteps,
    declared: { classes: ['red', 'green'] },
    unit: 'row',
    exported: ['model.onnx', 'images', 'mislabeled'],
  },
  'image-encoder': {
    data: images,
    writeModel: (folder) => writeImageModel(join(folder, 'model'), tinyImages.models.dinov2),
    job: { model: 'model' },
    quick: { ...smallSteps, learningRate: 0.01, batch: 32 },
    declared: { classes: ['red', 'green'] },
    unit: 'row',
    exported: ['out', 'scans', 'mislabeled'],
  },
  onnx: {
    data: images,
    writeModel: (folder) => writeFiles(folder, { 'own.onnx': writeModel(cnn(2, createRandom('model'))) }),
    job: { model: 'own.onnx' },
    quick: { ...smallSteps, learningRate: 0.002, batch: 32 },
    privateRounds: 60,
    declared: { classes: ['red', 'green'] },
    unit: 'row',
    exported: ['model.onnx', 'images', 'mislabeled'],
  },
  speech: {
    data: spokenWords,
    writeModel: (folder) => writeTinyWhisper(join(folder, 'model')),
    job: { model: 'model' },
    quick: { learningRate: 0.003, steps: 1 },
    exported: ['out', 'clips'],
  },
};

const generated = new WeakMap<Kind['data'], Map<number, Files>>();

export async function filesOf({ data }: Kind, share = 1): Promise<Files> {
  const byShare = generated.getOrInsert(data, new Map());
  return byShare.get(share) ?? byShare.getOrInsert(share, await data(share));
}

export async function writeInputs(folder: string, kind: Kind, share = 1): Promise<Files> {
  const files = await filesOf(kind, share);
  await writeFiles(folder, files);
  await kind.writeModel?.(folder);
  return files;
}

/** On `test`, of the run in `peer`. */
export async function initialLoss(folder: string): Promise<number> {
  const { engine, close } = await openOffline({ directory: join(folder, 'peer') });
  const measuring = engine.evaluate({ data: [join(folder, 'test')], part: 'all', parameters: 'initial' });
  return (await measuring.finally(close)).loss;
}
