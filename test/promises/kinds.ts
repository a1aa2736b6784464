/** Every kind of run that the commands create. Paths are relative to the folder of a test. */
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { cnn, writeModel } from '@murmuration/onnx';
import { writeFiles } from '../image-files.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { tinyEncoders } from '../tiny-encoders.ts';
import { cohort, conversations, documents, type Files, images, notes, words } from './datasets.ts';

export interface Kind {
  data(): Files | Promise<Files>;
  writeModel?(folder: string): Promise<unknown>;
  /** Creates the run, given `--data`. */
  readonly command: string;
  /** The privacy unit, and the options that declare what must not be derived from the data. */
  readonly privately: string;
  /** Where the export goes, the function in `outside.py` that opens it, and its data unless they are `test`. */
  readonly exported: readonly [path: string, reader: string, data?: string];
}

const chatModel = (folder: string) => writeTinyChatModel(join(folder, 'model'), words.join(' '));
const transformer = '--width 32 --layers 1 --heads 2 --context 32 --learning-rate 0.01';
const smallSteps = '--batch 16 --accumulate 1 --steps 1';

export const kinds: Readonly<Record<string, Kind>> = {
  'fine-tune': {
    data: conversations,
    writeModel: chatModel,
    command: `train model ${smallSteps}`,
    privately: 'conversation',
    exported: ['out', 'answers'],
  },
  part: {
    data: conversations,
    writeModel: chatModel,
    command: `part found model --name birds ${smallSteps}`,
    privately: 'conversation',
    exported: ['out', 'answers'],
  },
  pretrain: {
    data: documents,
    command: `train ${transformer} ${smallSteps}`,
    privately: 'document',
    exported: ['out', 'text'],
  },
  'local-part': {
    data: documents,
    command: `train --parts 80% ${transformer} ${smallSteps}`,
    privately: 'document',
    exported: ['out', 'text'],
  },
  table: {
    data: cohort,
    command: 'train --label outcome',
    privately: 'row --schema test/test.csv',
    exported: ['model.onnx', 'table'],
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
    command: 'train model --label outcome --field note --learning-rate 0.01 --batch 64 --accumulate 1',
    privately: 'row --classes good,bad',
    exported: ['out', 'notes'],
  },
  images: {
    data: images,
    command: `train ${smallSteps}`,
    privately: 'row --classes red,green',
    exported: ['model.onnx', 'images', 'mislabeled'],
  },
  pretrained: {
    data: images,
    writeModel: (folder) => writeFiles(folder, { 'own.onnx': writeModel(cnn(2, createRandom('model'))) }),
    command: `train own.onnx --learning-rate 0.005 ${smallSteps}`,
    privately: 'row --classes red,green',
    exported: ['model.onnx', 'images', 'mislabeled'],
  },
};
