import { createLayout, fromHalves } from '@murmuration/base';
import {
  type DevicePiece,
  type FrozenValues,
  frozenOf,
  type Model,
  readOnDevice,
  readStored,
  readWeights,
  type StoredPart,
  storedLayout,
} from '@murmuration/graph';
import type { ByteMatrix, NibbleMatrix } from '@murmuration/models';
import type { NamedFile } from '@murmuration/system';
import type { Tensor } from 'onnxruntime-node';
import { largeFrozenValues } from '../defaults.ts';
import { createTensor, halfTensor } from '../runtime/load-runtime.ts';
import type { DeviceWeights } from '../runtime/webgpu-weights.ts';

/** The weights of a run that never train, in memory as they are in their blob, or still on disk. */
export interface FrozenWeights extends FrozenValues, DeviceWeights {
  /** Absent if the blob was given in memory. */
  readonly file?: NamedFile | undefined;
  /** Whether graphs must save memory at the cost of time. */
  readonly isLarge: boolean;
  /** Memory that `feeds` is yet to take. */
  readonly unloadedBytes: number;
  /** One weight as float32: a view if it is loaded and stored so, else made anew at each call. */
  tensor(name: string, room?: Float32Array): Float32Array;
  /** One weight as it is stored, if that is on 4 bits. */
  nibbles(name: string): NibbleMatrix | undefined;
  /** The same for 8 bits. */
  bytes(name: string): ByteMatrix | undefined;
  /** A graph that reads them as `feeds` has them, in the place of one that reads float32. */
  readBy(model: Model): Model;
  readonly feeds: Readonly<Record<string, Tensor>>;
}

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

/**
 * Opens the blob of a model's frozen weights. A file is loaded when a graph first needs `feeds`, once for all graphs.
 * Throws `AutodiffError` for a blob of another length; reading throws as `NamedFile` does.
 */
export function openFrozenWeights(
  model: Model,
  source: Uint8Array | NamedFile = new Uint8Array(),
): FrozenWeights {
  const weights = frozenOf(model);
  const { parts } = storedLayout(weights);
  const file = source instanceof Uint8Array ? undefined : source;
  let blob = source instanceof Uint8Array ? source : undefined;
  // Checks its length.
  if (blob) readWeights(weights, blob);
  let feeds: FrozenWeights['feeds'] | undefined;
  const bytesAt = (offset: number, length: number): Uint8Array =>
    blob?.subarray(offset, offset + length) ?? (file as NamedFile).read(offset, length);
  function tensor(name: string, room?: Float32Array): Float32Array {
    const alone = weights.filter((weight) => weight.name === name);
    const offset = parts.get(name)?.[0]?.offset ?? 0;
    return readWeights(alone, bytesAt(offset, storedLayout(alone).bytes)).tensor(name, room);
  }
  function nibbles(name: string): NibbleMatrix | undefined {
    if (weights.find((weight) => weight.name === name)?.bits !== 4) return undefined;
    const stored = (parts.get(name) ?? []).map(({ offset, bytes }) => bytesAt(offset, bytes));
    const [pairs, halves, zeros] = stored as [Uint8Array, Uint8Array, Uint8Array];
    return { pairs, scales: new Uint16Array(halves.buffer, halves.byteOffset, halves.length / 2), zeros };
  }
  function bytes(name: string): ByteMatrix | undefined {
    if (weights.find((weight) => weight.name === name)?.bits !== 8) return undefined;
    const stored = (parts.get(name) ?? []).map((part) => bytesAt(part.offset, part.bytes));
    const [numbers, halves] = (blob ? stored.map((view) => new Uint8Array(view)) : stored) as [
      Uint8Array,
      Uint8Array,
    ];
    return { numbers: new Int8Array(numbers.buffer), scales: new Uint16Array(halves.buffer) };
  }
  function piece(wanted: DevicePiece): Tensor {
    const { type, storedType, shape, offset, bytes } = wanted;
    const stored = bytesAt(offset, bytes);
    if (type === storedType) return tensorIn(stored, { ...wanted, offset: 0 });
    return createTensor(
      'float32',
      fromHalves(new Uint16Array(stored.buffer, stored.byteOffset, bytes / 2)),
      shape,
    );
  }
  function load(): FrozenWeights['feeds'] {
    const whole = blob ?? (file as NamedFile).readAll();
    blob = whole;
    return Object.fromEntries([...parts.values()].flat().map((part) => [part.name, tensorIn(whole, part)]));
  }
  return {
    tensor,
    nibbles,
    bytes,
    piece,
    file,
    isLarge: createLayout(weights).length > largeFrozenValues,
    get unloadedBytes() {
      return blob ? 0 : source.length;
    },
    readBy: (graph) => readStored(graph, weights),
    readOnDevice: (graph, hasHalves) => readOnDevice(graph, weights, hasHalves),
    get feeds() {
      feeds ??= load();
      return feeds;
    },
  };
}
