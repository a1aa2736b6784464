/** A trained model and its base as the benchmarks' scorers. Nothing is exported, and the base model's outputs are cached. */
import { join } from 'node:path';
import {
  checkpointAt,
  createRememberingModel,
  createWriter,
  firstParameters,
  storageFor,
} from '@murmuration/training';
import { type Scorer, scorerOf } from '../bench/confidential/scorer.ts';
import { digestOf } from '../bench/source.ts';
import type { Folders } from './job.ts';
import type { Trained } from './team.ts';

export function scorersOf(
  { peers, parameters }: Trained,
  { scratch, cache }: Folders,
): Record<'model' | 'base', Scorer> {
  const { init, opened } = peers[0].own;
  const { tokenizer, runModel } = opened;
  async function open(values: Float32Array) {
    const checkpoint = checkpointAt(opened, values);
    if (!checkpoint) throw new Error('Cannot score this model: it has no KV cache. Use the job "files".');
    const storage = { threads: init.threads, ...storageFor(checkpoint, checkpoint.adapters !== undefined) };
    const writer = createWriter(await createRememberingModel(checkpoint, storage), tokenizer);
    return { newest: async () => ({ writer, tokenizer }), close: () => writer.close() };
  }
  const { model, initial, data } = init.run;
  // Fresh adapters add nothing, whatever their seed.
  const hasAdapters = checkpointAt(opened, parameters)?.adapters !== undefined;
  const name = digestOf([model.frozen, data, hasAdapters || initial]);
  return {
    model: scorerOf(() => open(parameters), join(scratch, 'outputs.jsonl')),
    base: scorerOf(() => open(firstParameters(init, runModel)), join(cache, `base-${name}.jsonl`)),
  };
}
