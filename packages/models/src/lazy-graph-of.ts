import { countOf, type Model, type Tensor } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor } from './checkpoint.ts';
import { keptWeightsBytesMax } from './defaults.ts';
import { graphOf } from './graph-of.ts';

/**
 * The same graph as `graphOf`, for models that do not fit into memory as float32. A matrix is read from disk when its
 * `data` or a range of it is asked for. Matrices of `keptBytesMax` in total stay in memory, and beyond them only the
 * latest one that was read whole. `onProgress` gets the share of all values that were read at least once.
 */
export function lazyGraphOf(
  checkpoint: Checkpoint,
  keptBytesMax: number = keptWeightsBytesMax,
  onProgress?: (share: number) => void,
): Model {
  const unread = new Float32Array(0);
  const tensors = new Map(
    [...checkpoint.tensors].map(([name, tensor]) => [
      name,
      tensor.shape.length > 1 ? { ...tensor, read: () => unread } : tensor,
    ]),
  );
  const model = graphOf({ ...checkpoint, tensors });
  const matrices = model.graph.initializers.filter(({ data }) => data === unread);
  const total = matrices.reduce((sum, { shape }) => sum + countOf(shape), 0);
  let [done, keptBytes] = [0, 0];
  let latest: { readonly name: string; readonly values: Float32Array } | undefined;

  function lazy({ name, type, shape }: Tensor): Tensor {
    const stored = checkpoint.tensors.get(name) as CheckpointTensor;
    const bytes = Float32Array.BYTES_PER_ELEMENT * countOf(shape);
    const isKept = keptBytes + bytes <= keptBytesMax;
    if (isKept) keptBytes += bytes;
    let kept: Float32Array | undefined;
    let reached = 0;
    function reach(to: number): void {
      if (to <= reached) return;
      done += to - reached;
      reached = to;
      onProgress?.(done / total);
    }
    function whole(): Float32Array {
      const values = kept ?? (latest?.name === name ? latest.values : stored.read());
      if (isKept) kept = values;
      else latest = { name, values };
      reach(values.length);
      return values;
    }
    function readRange(from: number, into: Float32Array): void {
      if (isKept || !stored.readRange) into.set(whole().subarray(from, from + into.length));
      else stored.readRange(from, into);
      reach(from + into.length);
    }
    const tensor = {
      name,
      type,
      shape,
      get data() {
        return whole();
      },
    };
    // Not enumerable: a copy with other `data` must not inherit it.
    return Object.defineProperty(tensor, 'readRange', { value: readRange });
  }

  const initializers = model.graph.initializers.map((tensor) =>
    tensor.data === unread ? lazy(tensor) : tensor,
  );
  return { ...model, graph: { ...model.graph, initializers } };
}
