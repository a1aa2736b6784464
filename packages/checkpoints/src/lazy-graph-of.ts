import type { Model, Tensor } from '@murmuration/onnx';
import type { Checkpoint, CheckpointTensor } from './checkpoint.ts';
import { keptWeightsBytesMax } from './defaults.ts';
import { graphOf } from './graph-of.ts';

/**
 * The same graph as `graphOf`, for models that do not fit into memory as float32. The `data` of a matrix is read from
 * disk when it is asked for. The first `keptBytesMax` stay in memory, and beyond them only the latest matrix.
 */
export function lazyGraphOf(checkpoint: Checkpoint, keptBytesMax: number = keptWeightsBytesMax): Model {
  const unread = new Float32Array(0);
  const tensors = new Map(
    [...checkpoint.tensors].map(([name, tensor]) => [
      name,
      tensor.shape.length > 1 ? { ...tensor, read: () => unread } : tensor,
    ]),
  );
  const model = graphOf({ ...checkpoint, tensors });
  const kept = new Map<string, Float32Array>();
  let keptBytes = 0;
  let latest: { readonly name: string; readonly values: Float32Array } | undefined;

  function valuesOf(name: string): Float32Array {
    const known = latest?.name === name ? latest.values : kept.get(name);
    if (known) return known;
    const values = (checkpoint.tensors.get(name) as CheckpointTensor).read();
    latest = { name, values };
    if (keptBytes + values.byteLength <= keptBytesMax) {
      keptBytes += values.byteLength;
      kept.set(name, values);
    }
    return values;
  }

  const lazy = ({ name, type, shape }: Tensor): Tensor => ({
    name,
    type,
    shape,
    get data() {
      return valuesOf(name);
    },
  });
  const initializers = model.graph.initializers.map((tensor) =>
    tensor.data === unread ? lazy(tensor) : tensor,
  );
  return { ...model, graph: { ...model.graph, initializers } };
}
