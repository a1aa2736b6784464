/** Refuses an export that this machine cannot make, before anything is read or written. */
import { dirname, resolve } from 'node:path';
import { processesBytes, type RunConfig, sizesOfRun } from '@murmuration/base';
import { type Checkpoint, encodedBytesOf } from '@murmuration/models';
import { gigabytes, machineRoom } from '@murmuration/peer';
import { RunError } from '../../errors.ts';

type Storage = Parameters<typeof encodedBytesOf>[1];

const tooLarge = (path: string, cause: string): RunError =>
  new RunError(`Cannot export to ${path}: ${cause}`, { code: 'model-too-large', path });

const roomAt = (path: string): ReturnType<typeof machineRoom> => machineRoom(dirname(resolve(path)));

/** As for a peer, a small model is never refused. */
function checkMemory(path: string, modelBytes: number, remedy: string): void {
  const { memoryBytes } = roomAt(path);
  if (modelBytes > Math.max(processesBytes, memoryBytes))
    throw tooLarge(
      path,
      `this needs ${gigabytes(modelBytes)} of memory, and ${gigabytes(memoryBytes)} are available. ${remedy}`,
    );
}

function checkDisk(path: string, bytes: number, remedy: string): void {
  const { diskBytes } = roomAt(path);
  if (bytes > Math.max(processesBytes, diskBytes))
    throw tooLarge(
      path,
      `the weights take ${gigabytes(bytes)}, and the disk has ${gigabytes(diskBytes)} free. ${remedy}`,
    );
}

/** Folders and GGUF files are written one tensor at a time, but θ is in memory. */
export const checkStateFits = (path: string, { initial }: RunConfig): void =>
  checkMemory(
    path,
    Float32Array.BYTES_PER_ELEMENT * initial.parameters,
    'Join the run with --observer on a machine with more memory, and export there.',
  );

/** `smaller`: the other values of `--dtype` that the format takes, the most exact one first. */
export function checkWeightsFit(
  path: string,
  { tensors }: Checkpoint,
  storage: Storage,
  smaller: readonly Storage[],
): void {
  const bytesAt = (each: Storage): number => encodedBytesOf(tensors.values(), each);
  const fitting = smaller.find((each) => bytesAt(each) <= roomAt(path).diskBytes);
  const remedy = fitting ? `Pass --dtype ${fitting} (${gigabytes(bytesAt(fitting))}), or export` : 'Export';
  checkDisk(path, bytesAt(storage), `${remedy} to a larger disk.`);
}

/** An ONNX file is made in memory: θ, two copies of it, the frozen weights as float32, and these merged. */
export function checkOnnxFileFits(path: string, run: RunConfig, merges: boolean): void {
  const { parameters, frozenValues } = sizesOfRun(run);
  const [trained, frozen] = [parameters, frozenValues].map(
    (count) => Float32Array.BYTES_PER_ELEMENT * count,
  ) as [number, number];
  checkMemory(
    path,
    3 * trained + (merges ? 2 : 1) * frozen,
    'Export a language model to a folder with --onnx, which needs little memory, or use a machine with more.',
  );
  checkDisk(path, trained + frozen, 'Export to a larger disk.');
}
