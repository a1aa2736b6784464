import type { Request } from '../../create/request.ts';
import { encoder } from './encoder.ts';
import { fineTune } from './fine-tune.ts';
import { imageEncoder } from './image-encoder.ts';
import { images } from './images.ts';
import { onnx } from './onnx.ts';
import { part } from './part.ts';
import { pretrain } from './pretrain.ts';
import { speech } from './speech.ts';
import { survival, table } from './table.ts';

/** A request gets the first task that matches. The last matches all. */
export const tasks = {
  part,
  survival,
  speech,
  'image-encoder': imageEncoder,
  encoder,
  table,
  onnx,
  'fine-tune': fineTune,
  images,
  pretrain,
} as const;

export type TaskName = keyof typeof tasks;

export async function taskNameOf(request: Request): Promise<TaskName> {
  for (const [name, task] of Object.entries(tasks)) if (await task.matches(request)) return name as TaskName;
  return 'pretrain';
}
