import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { frozenOf, type Model, prepareTraining, storeWeights, writeModel } from '@murmuration/graph';
import { llamaHeader } from '../../../test/mock-hub.ts';
import {
  type Checkpoint,
  graphOf,
  lazyGraphOf,
  openCheckpoint,
  readModelHeader,
  weightShapes,
} from '../src/index.ts';
import { folderOf, readFixture } from './setting.ts';

function founded(forward: Model): readonly Uint8Array[] {
  const request = {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2 },
    text: {},
    frozenBits: 'auto',
  } as const;
  const { model, frozen } = prepareTraining(forward, request);
  return [writeModel(model), storeWeights(frozenOf(model), frozen)];
}

for (const name of ['llama', 'gpt2', 'gemma3', 'gptneox', 'phi3', 'qwen3'])
  test(`lazyGraphOf and weightShapes agree with graphOf: ${name}`, (t) => {
    const folder = folderOf(t, readFixture(name));
    for (const path of [folder, join(folder, 'model.gguf')]) {
      const checkpoint = openCheckpoint(path);
      const eager = graphOf(checkpoint);
      assert.deepEqual(founded(lazyGraphOf(checkpoint, 0)), founded(eager));
      const weights = eager.graph.initializers.filter((tensor) => checkpoint.tensors.has(tensor.name));
      assert.deepEqual(
        weightShapes(readModelHeader(path)),
        weights.map(({ shape }) => shape),
      );
    }
  });

test('lazyGraphOf keeps no more than it may, and preparing a run copies no matrix', (t) => {
  const { config, head, size } = llamaHeader({ width: 64, layers: 1 });
  const weights = Buffer.concat([head, Uint8Array.from({ length: size - head.length }, (_, at) => at % 61)]);
  const checkpoint = openCheckpoint(
    folderOf(t, [
      ['config.json', config],
      ['model.safetensors', weights],
    ]),
  );
  const name = 'model.layers.0.mlp.up_proj.weight';
  let reads = 0;
  const counting: Checkpoint = {
    ...checkpoint,
    tensors: new Map(
      [...checkpoint.tensors].map(([each, tensor]) => {
        const read = (): Float32Array => {
          if (each === name) reads++;
          return tensor.read();
        };
        const readRange = (from: number, into: Float32Array): void =>
          into.set(read().subarray(from, from + into.length));
        return [each, { ...tensor, read, readRange }];
      }),
    ),
  };
  const readsWith = (keptBytesMax: number): number => {
    reads = 0;
    founded(lazyGraphOf(counting, keptBytesMax));
    return reads;
  };
  assert.deepEqual([readsWith(Number.POSITIVE_INFINITY), readsWith(0)], [1, 2]);
});
