import { encoderTask } from './encoder-task.ts';
import { imageTask } from './image-task.ts';
import { tableTask } from './table-task.ts';
import type { TaskMaker } from './task.ts';

const makers: readonly TaskMaker[] = [encoderTask, tableTask, imageTask];

/** The task that the command line asks for; `undefined` for a language model. */
export const taskOf: TaskMaker = async (model, options, given) => {
  for (const make of makers) {
    const task = await make(model, options, given);
    if (task) return task;
  }
  return undefined;
};
