import { mkdir, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Model, Tensor } from '@murmuration/graph';
import { removeTree, whenFree } from '@murmuration/system';
import type { CheckpointTensor } from '../../checkpoint.ts';
import { computed } from '../../computed-tensors.ts';
import { stretchBytes } from '../../defaults.ts';
import { writeOnnx } from './write-onnx.ts';

/**
 * Writes a model that is too large for protobuf: `model.onnx`, and its large float32 weights in `model.onnx_data`. Both
 * appear only once they are whole. Throws `CheckpointError` `unfit`, and the system's errors.
 */
export async function saveLargeOnnx(path: string, model: Model): Promise<void> {
  const { graph } = model;
  const isLarge = ({ type, data }: Tensor): boolean =>
    type === 'float32' && data.byteLength >= stretchBytes && (data as Float32Array).every(Number.isFinite);
  const large = new Set(graph.initializers.filter(isLarge));
  const tensors = new Map<string, CheckpointTensor>(
    [...large].map(({ name, shape, data }) => [name, computed(shape, () => data as Float32Array)]),
  );
  const initializers = graph.initializers.filter((tensor) => !large.has(tensor));
  const folder = `${path}.murmur-unfinished`;
  const staged = join(folder, basename(path));
  await mkdir(folder, { recursive: true });
  try {
    await writeOnnx(
      staged,
      { ...model, graph: { ...graph, initializers } },
      { tensors, signal: undefined, bytesMax: 0 },
    );
    await whenFree(() => rename(`${staged}_data`, `${path}_data`));
    await whenFree(() => rename(staged, path));
  } finally {
    removeTree(folder);
  }
}
