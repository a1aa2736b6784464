import type { Request } from '../../create/request.ts';
import { encoder } from './encoder.ts';
import { fineTune } from './fine-tune.ts';
import { images } from './images.ts';
import { onnx } from './onnx.ts';
import { part } from './part.ts';
import { pretrain } from './pretrain.ts';
import { survival } from './survival.ts';
import { table } from './table.ts';

/** A request gets the first task that matches. The last matches all. */
export const tasks = {
  part,
  survival,
  encoder,
  table,
  onnx,
  'fine-tune': fineTune,
  images,
  pretrain,
} as const;

export type TaskName = keyof typeof tasks;

export const taskNameOf = (request: Request): TaskName =>
  Object.entries(tasks).find(([, task]) => task.matches(request))?.[0] as TaskName;
