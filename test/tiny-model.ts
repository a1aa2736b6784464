/** A small transformer over bytes with weights by chance, as a checkpoint. */
import { createLayout, tensorView } from '@murmuration/base';
import { gpt, initializeParameters, parametersOf } from '@murmuration/graph';
import { type Checkpoint, checkpointIn } from '@murmuration/models';

export function tinyModel(context: number): Checkpoint {
  const model = gpt({ vocabulary: 260, context, width: 32, layers: 2, heads: 4 });
  const declarations = parametersOf(model);
  const values = initializeParameters(declarations, 'tiny').map((value) => 8 * value);
  const slots = createLayout(declarations).slots;
  const weights = new Map(
    slots.map((slot) => [slot.name, { shape: slot.shape, read: () => tensorView(values, slot) }]),
  );
  const found = checkpointIn(model, { weights });
  if (!found) throw new Error('expected a checkpoint');
  return { ...found, tokenizer: undefined };
}

/** With adapters of this size on the perceptrons of a Llama or an LFM2. */
export function withAdapter(checkpoint: Checkpoint, size: number): Checkpoint {
  const matrix = (rows: number, columns: number) => ({
    shape: [rows, columns],
    read: () => Float32Array.from({ length: rows * columns }, (_, at) => (size * Math.sin(at)) / 4),
  });
  const adapters = [...checkpoint.tensors]
    .filter(([name]) => /(up_proj|w1)\.weight$/.test(name))
    .map(([weight, { shape }]) => ({ weight, a: matrix(shape[1], 8), b: matrix(8, shape[0]), scale: 1 }));
  return { ...checkpoint, adapters };
}
