/**
 * A graph's weights as external data, for models beyond protobuf's 2 GiB. onnxruntime maps each file, packs its matrix
 * for the kernel and unmaps it, so memory holds the model once. Each weight has its own file: a removed file takes its
 * room as long as any part of it is mapped.
 */
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Tensor } from '@murmuration/graph';
import { diskError, isRunning, removeTree } from '@murmuration/system';
import { externalBytesMin } from '../defaults.ts';

export interface WeightFiles {
  readonly folder: string;
  /** Writes a large tensor, and returns one that refers to its file. Throws `EngineError` `disk`, `disk-full`. */
  put(tensor: Tensor): Tensor;
  /** Once the session is loaded. Windows keeps mapped files, until a later process removes them. */
  remove(): void;
}

const prefix = 'murmuration-weights-';

function removeIfPossible(folder: string): void {
  try {
    removeTree(folder);
  } catch {
    // It is mapped, or belongs to another user.
  }
}

/** Removes the folders of processes that were killed while they loaded a model. */
function removeAbandoned(parent: string): void {
  for (const name of readdirSync(parent))
    if (name.startsWith(prefix) && !isRunning(Number.parseInt(name.slice(prefix.length), 10)))
      removeIfPossible(join(parent, name));
}

function orDiskError<Result>(path: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    throw diskError(error, "write the model's weights to the temporary folder (TMPDIR)", path);
  }
}

export function createWeightFiles(parent: string = tmpdir()): WeightFiles {
  const folder = orDiskError(parent, () => {
    removeAbandoned(parent);
    return mkdtempSync(join(parent, `${prefix}${process.pid}-`));
  });
  let count = 0;
  return {
    folder,
    put(tensor) {
      const { data } = tensor;
      if (data.byteLength < externalBytesMin) return tensor;
      const location = `${count++}`;
      orDiskError(folder, () => writeFileSync(join(folder, location), data));
      return { ...tensor, data: data.slice(0, 0), location };
    },
    remove: () => removeIfPossible(folder),
  };
}
