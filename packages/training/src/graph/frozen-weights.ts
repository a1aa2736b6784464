import {
  type FrozenValues,
  frozenOf,
  readStored,
  readWeights,
  type StoredPart,
  storedLayout,
} from '@murmuration/autodiff';
import type { Model } from '@murmuration/onnx';
import type { Tensor } from 'onnxruntime-node';
import { createTensor } from '../runtime/load-runtime.ts';

/** The weights of a run that never train, in memory as they are in their blob. */
export interface FrozenWeights extends FrozenValues {
  /** One weight as float32: where it lies if it is stored so, else made anew at each call. */
  tensor(name: string): Float32Array;
  /** A graph that reads them as `feeds` has them, in the place of one that reads float32. */
  readBy(model: Model): Model;
  readonly feeds: Readonly<Record<string, Tensor>>;
  /** All as float32, for devices that get them once. */
  floats(): Record<string, Tensor>;
}

/**
 * onnxruntime's binding takes half precision as `Uint16Array`, while `Tensor` makes a `Float16Array` of it where there
 * is one, of which the binding sees no bytes.
 */
const halfTensor = (bits: Uint16Array, shape: readonly number[]): Tensor =>
  Object.assign(createTensor('float16', bits, shape), { cpuData: bits });

function tensorIn({ buffer, byteOffset }: Uint8Array, { type, shape, offset, bytes }: StoredPart): Tensor {
  const start = byteOffset + offset;
  switch (type) {
    case 'float16':
      return halfTensor(new Uint16Array(buffer, start, bytes / 2), shape);
    case 'int8':
      return createTensor('int8', new Int8Array(buffer, start, bytes), shape);
    case 'uint8':
      return createTensor('uint8', new Uint8Array(buffer, start, bytes), shape);
    default:
      return createTensor('float32', new Float32Array(buffer, start, bytes / 4), shape);
  }
}

/** Opens the blob of a model's frozen weights. Throws `AutodiffError` for one of another length. */
export function openFrozenWeights(model: Model, blob: Uint8Array = new Uint8Array()): FrozenWeights {
  const weights = frozenOf(model);
  const values = readWeights(weights, blob);
  const parts = [...storedLayout(weights).parts.values()].flat();
  let feeds: FrozenWeights['feeds'] | undefined;
  return {
    tensor: values.tensor,
    readBy: (graph) => readStored(graph, weights),
    // Tensors load onnxruntime, which an observer does not need.
    get feeds() {
      feeds ??= Object.fromEntries(parts.map((part) => [part.name, tensorIn(blob, part)]));
      return feeds;
    },
    floats: () =>
      Object.fromEntries(
        weights.map(({ name, shape }) => [name, createTensor('float32', values.tensor(name), shape)]),
      ),
  };
}
