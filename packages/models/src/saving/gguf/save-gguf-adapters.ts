/** LoRA adapters as llama.cpp's `convert_lora_to_gguf.py` writes them, and as its `--lora` reads them. */
import type { Checkpoint, CheckpointAdapter, CheckpointTensor } from '../../checkpoint.ts';
import { turned } from '../../computed-tensors.ts';
import { CheckpointError } from '../../errors.ts';
import { architectureOf } from '../../graph-of.ts';
import { checkAdapters, rankOf } from '../save-adapters.ts';
import { usualForm } from '../usual-form.ts';
import { formOf, generalValues, type SaveGgufOptions } from './save-gguf.ts';
import { converted, placeOf, unfit } from './tensors.ts';
import { Decimal, type GgufTensor, writeGguf } from './write-gguf.ts';

const scaled = (tensor: CheckpointTensor, factor: number): CheckpointTensor => ({
  ...tensor,
  read: () => tensor.read().map((value) => value * factor),
});

const alphaOf = (adapter: CheckpointAdapter): number => adapter.scale * rankOf(adapter);

/**
 * Writes a checkpoint's adapters as a GGUF file. Throws `CheckpointError` `unfit` for a checkpoint without any, and for
 * an adapter that llama.cpp cannot apply.
 */
export async function saveGgufAdapters(
  path: string,
  checkpoint: Checkpoint,
  options: SaveGgufOptions = {},
): Promise<void> {
  const { storage = 'float16', signal } = options;
  const { config, tensors: weights, adapters } = usualForm(checkpoint);
  checkAdapters(adapters);
  const { name } = formOf(config);
  const { inputsFirst } = architectureOf(config).weights;
  // A file has one alpha: the B of an adapter with another one makes up for it.
  const alpha = alphaOf(adapters[0] as CheckpointAdapter);
  const tensors = adapters.flatMap((adapter): [string, GgufTensor][] => {
    if (!weights.has(adapter.weight)) throw unfit('a LoRA adapter of a head that is tied to the embedding');
    const { place, part, restore } = placeOf(adapter.weight, name, config);
    if (part === 'per_layer_model_proj')
      throw new CheckpointError(
        `Cannot export LoRA adapters to GGUF: llama.cpp ignores the adapter of ${adapter.weight}. Export the whole model instead.`,
        { code: 'unfit' },
      );
    const b = scaled(turned(adapter.b), alphaOf(adapter) / alpha);
    // Where llama.cpp reorders a weight's inputs or outputs, it needs those of A or B in that order. B is transposed already.
    const ofInputs = restore?.ofInputs && restore;
    const ofOutputs = inputsFirst || ofInputs ? undefined : restore;
    return [
      [`${place}.lora_a`, converted(turned(adapter.a), { part, storage, config, restore: ofInputs })],
      [`${place}.lora_b`, converted(b, { part, storage, config, restore: ofOutputs })],
    ];
  });
  const values = {
    'general.architecture': name,
    'general.type': 'adapter',
    ...generalValues(checkpoint, options),
    'adapter.type': 'lora',
    'adapter.lora.alpha': new Decimal(alpha),
  };
  await writeGguf(path, values, new Map(tensors), signal);
}
