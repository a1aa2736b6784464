/** A second copy of the model, for generation with a KV cache. */
import { trainedWeights } from '@murmuration/graph';
import { type Checkpoint, checkpointIn } from '@murmuration/models';
import { machineMemory, memoryShareMax } from '@murmuration/system';
import type { OpenedRun } from '../open-run.ts';
import type { TrainingInit } from '../training-init.ts';
import { writerMemoryFactor } from './defaults.ts';
import type { RememberingModelInit } from './remembering-model.ts';
import { sizeOf, storageFor } from './storage.ts';

export function checkpointAt(
  { exported: { model }, frozen }: OpenedRun,
  parameters: Float32Array,
): Checkpoint | undefined {
  const { plain, adapters } = trainedWeights(model, { parameters, frozen });
  const weights = new Map(
    [...plain].map(([name, values]) => [
      name,
      { ...values, readNibbles: () => frozen.nibbles(name), readBytes: () => frozen.bytes(name) },
    ]),
  );
  const found = checkpointIn(model, { weights, adapters });
  return found && { ...found, tokenizer: undefined };
}

/** Nothing if the copy exceeds the free memory or `weightBytesMax`. */
export function storageWithin(
  checkpoint: Checkpoint,
  { threads, memoryMaxBytes = memoryShareMax * machineMemory().bytes }: TrainingInit,
  weightBytesMax: number = Number.POSITIVE_INFINITY,
): RememberingModelInit | undefined {
  const storage = { threads, ...storageFor(checkpoint, checkpoint.adapters !== undefined) };
  const free = memoryMaxBytes - process.memoryUsage.rss();
  const bytes = (sizeOf(checkpoint) * storage.bits) / 8;
  return bytes > Math.min(weightBytesMax, free / writerMemoryFactor) ? undefined : storage;
}
