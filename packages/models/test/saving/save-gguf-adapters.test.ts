/** `test/llama-cpp.release.test.ts` applies such files in llama.cpp. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readGguf } from '../../src/files/gguf/read-gguf.ts';
import { type CheckpointAdapter, openCheckpoint, saveGgufAdapters } from '../../src/index.ts';
import { folderOf, readFixture } from '../setting.ts';

const counting = (rows: number, columns: number) => ({
  shape: [rows, columns],
  read: () => Float32Array.from({ length: rows * columns }, (_, index) => index),
});
const adapterOf = (weight: string, scale: number): CheckpointAdapter => ({
  weight,
  a: counting(16, 1),
  b: counting(1, 16),
  scale,
});

test("saveGgufAdapters writes llama.cpp's names, its order of queries, and one alpha", async (t) => {
  const folder = folderOf(t, readFixture('llama'));
  const path = join(folder, 'lora.gguf');
  const adapters = [
    adapterOf('model.layers.0.self_attn.q_proj.weight', 2),
    adapterOf('model.layers.1.self_attn.o_proj.weight', 6),
  ];
  await saveGgufAdapters(path, { ...openCheckpoint(folder), adapters });
  const { metadata, tensors } = readGguf(path);
  assert.deepEqual([metadata.text('general.type'), metadata.number('adapter.lora.alpha')], ['adapter', 2]);
  assert.deepEqual(
    [...tensors].map(([name, { shape, read }]) => [name, shape, [...read().subarray(0, 4)]]),
    [
      ['blk.0.attn_q.weight.lora_a', [1, 16], [0, 1, 2, 3]],
      ['blk.0.attn_q.weight.lora_b', [16, 1], [0, 2, 1, 3]],
      ['blk.1.attn_output.weight.lora_a', [1, 16], [0, 1, 2, 3]],
      ['blk.1.attn_output.weight.lora_b', [16, 1], [0, 3, 6, 9]],
    ],
  );
});

test('saveGgufAdapters refuses a model without adapters, and an adapter of a tied head', async (t) => {
  const folder = folderOf(t, readFixture('llama3'));
  const [path, checkpoint] = [join(folder, 'lora.gguf'), openCheckpoint(folder)];
  await assert.rejects(saveGgufAdapters(path, checkpoint), { code: 'unfit', message: /has none/ });
  const adapters = [adapterOf('model.embed_tokens.weight', 2)];
  await assert.rejects(saveGgufAdapters(path, { ...checkpoint, adapters }), {
    message: /tied.*Export a folder/,
  });
});

test('saveGgufAdapters refuses the adapter of Gemma 4 that llama.cpp would ignore', async (t) => {
  const folder = folderOf(t, readFixture('gemma4'));
  const adapters = [adapterOf('model.per_layer_model_projection.weight', 2)];
  await assert.rejects(saveGgufAdapters(join(folder, 'lora.gguf'), { ...openCheckpoint(folder), adapters }), {
    code: 'unfit',
    message: /Export the whole model/,
  });
});
