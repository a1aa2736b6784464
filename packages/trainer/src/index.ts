/**
 * A program beside a peer that does its inner steps, in any language: PROTOCOL.md says what it hears and says. It gets
 * parameters, trains on them, and gives them back. Arrays lie in files that both can map.
 *
 * @example
 * const trainer = await startTrainer({ command: ['python3', '-m', 'murmuration_trainer'], directory, run });
 * const order = { steps: 30, learningRate: 1e-3, changed: true, fresh: false, seconds: 600 };
 * const { steps, loss } = await trainer.train(order);
 */
export { makeZeros, readArray, writeArray, writeArrays } from './array-file.ts';
export { diskError, TrainerError } from './errors.ts';
export {
  folderWithRoom,
  makeArrayFolder,
  makeScratchFolder,
  openSpareFile,
  removeLeft,
} from './exchange-folder.ts';
export { type FasterTrainer, findFasterTrainer } from './faster-trainer.ts';
export type { Change } from './job-change.ts';
export { JobFolder } from './job-folder.ts';
export { nextPace } from './job-pace.ts';
export { lookForPyTorch, type PyTorch } from './look-for-pytorch.ts';
export type { FrozenPlace, RunMessage, SamplesPlace, SelfTest, TensorFile, TrainOrder } from './messages.ts';
export { pythonFolder } from './shipped.ts';
export { startTrainer } from './start-trainer.ts';
export type { Progress, Trained, Trainer, TrainerInit, Waiting } from './trainer.ts';
export { attachPrefix, isTorch, jobFolderOf, type TrainerChoice, trainerCommand } from './trainer-command.ts';
