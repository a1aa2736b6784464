import { createLayout, tensorView } from '@murmuration/base';
import type { Model, Tensor } from '@murmuration/graph';
import { OnnxError } from '../packages/graph/src/onnx/errors.ts';
import { parametersKey, parametersOf } from '../packages/graph/src/onnx/parameters.ts';
import { pruneModel } from '../packages/graph/src/onnx/prune.ts';

/**
 * The inference model: parameters become initializers with the values of `vector`, and only what `outputs` needs
 * remains (for gpt: input `tokens`, output `logits`). Throws `OnnxError` for a vector of another length.
 */
export function embedParameters(
  model: Model,
  vector: Float32Array,
  outputs: readonly string[] = ['logits'],
): Model {
  const declarations = parametersOf(model);
  const layout = createLayout(declarations);
  if (vector.length !== layout.length)
    throw new OnnxError(`expected ${layout.length} parameter values, got ${vector.length}`, {
      code: 'bad-parameters',
      expected: layout.length,
      length: vector.length,
    });
  const weights = layout.slots.map(
    (slot): Tensor => ({
      name: slot.name,
      type: 'float32',
      shape: slot.shape,
      data: tensorView(vector, slot).slice(),
    }),
  );
  const names = new Set(weights.map(({ name }) => name));
  const { [parametersKey]: _, ...metadata } = model.metadata;
  return pruneModel(
    {
      ...model,
      metadata,
      graph: {
        ...model.graph,
        inputs: model.graph.inputs.filter(({ name }) => !names.has(name)),
        initializers: [...model.graph.initializers, ...weights],
      },
    },
    outputs,
  );
}
