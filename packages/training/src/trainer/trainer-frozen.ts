/** A trainer's frozen weights: the store's own file if it reads quantized weights, else a float32 copy. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { frozenOf, storedLayout } from '@murmuration/graph';
import { type FrozenPlace, folderWithRoom, type TensorFile, writeArrays } from '@murmuration/trainer';
import type { FrozenWeights } from '../graph/frozen-weights.ts';
import type { RunModel } from '../graph/run-model.ts';

interface TrainerFrozenInit {
  readonly runModel: Pick<RunModel, 'model' | 'frozen'>;
  readonly frozen: FrozenWeights;
  /** Of the arrays, and the trainer's own. */
  readonly folder: string;
  readonly directory: string;
}

/** The weights with the places of their parts in the store's file. */
export function storedPlaces({ model, frozen }: TrainerFrozenInit['runModel']): readonly FrozenPlace[] {
  const weights = frozenOf(model);
  const { parts } = storedLayout(weights);
  return frozen.slots.map(({ name, shape, offset }, index) => ({
    name,
    shape,
    offset,
    bits: weights[index]?.bits ?? 32,
    parts: (parts.get(name) ?? []).map((part) => part.offset),
  }));
}

/** Returns nothing for a run without frozen weights. Throws as `NamedFile` does, and its result `TrainerError`. */
export function frozenForTrainer(
  init: TrainerFrozenInit,
): ((readsQuantized: boolean) => TensorFile<FrozenPlace>) | undefined {
  const { runModel, frozen, folder, directory } = init;
  const { length, slots } = runModel.frozen;
  if (length === 0) return undefined;
  const stored = frozen.file?.verifiedPath();
  let written: string | undefined;
  /** One weight is in memory at a time. */
  function* floats(): Generator<Float32Array> {
    for (const { name } of slots) yield frozen.tensor(name);
  }
  return (readsQuantized) => {
    if (readsQuantized && stored) return { file: resolve(stored), length, tensors: storedPlaces(runModel) };
    if (written === undefined || !existsSync(written)) {
      const file = join(folderWithRoom(folder, directory, Float32Array.BYTES_PER_ELEMENT * length), 'frozen');
      written = undefined;
      writeArrays(file, floats(), 'w');
      written = file;
    }
    return {
      file: written,
      length,
      tensors: slots.map(({ name, shape, offset }) => ({ name, shape, offset })),
    };
  };
}
