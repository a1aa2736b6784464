import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { readSafetensors } from '../../src/files/folder/read-safetensors.ts';
import { type CheckpointAdapter, saveAdapters } from '../../src/index.ts';
import { temporaryFolder } from '../setting.ts';

const matrix = (rows: number, columns: number, first: number) => ({
  shape: [rows, columns],
  read: () => Float32Array.from({ length: rows * columns }, (_, index) => first + index),
});

const adapterOf = (weight: string, rank: number): CheckpointAdapter => ({
  weight,
  a: matrix(16, rank, 0),
  b: matrix(rank, 16, 100),
  scale: 2,
});

test('adapters have the names, sizes and settings of peft', async (t) => {
  const folder = temporaryFolder(t);
  const { checkpoint } = readFixture('llama');
  const queries = [0, 1].map((layer) => `model.layers.${layer}.self_attn.q_proj.weight`);
  const adapters = queries.map((weight, layer) => adapterOf(weight, layer + 2));
  await saveAdapters(folder, { ...checkpoint, adapters }, { base: 'owner/name' });
  const config = JSON.parse(readFileSync(join(folder, 'adapter_config.json'), 'utf8'));
  assert.deepEqual(config.target_modules, ['q_proj']);
  assert.deepEqual([config.r, config.lora_alpha, config.base_model_name_or_path], [2, 4, 'owner/name']);
  assert.deepEqual(config.rank_pattern, { 'model.layers.1.self_attn.q_proj': 3 });
  assert.deepEqual(config.alpha_pattern, { 'model.layers.1.self_attn.q_proj': 6 });
  const tensors = readSafetensors(join(folder, 'adapter_model.safetensors'));
  const a = tensors.get('base_model.model.model.layers.0.self_attn.q_proj.lora_A.weight');
  const b = tensors.get('base_model.model.model.layers.0.self_attn.q_proj.lora_B.weight');
  assert.deepEqual([a?.shape, b?.shape, tensors.size], [[2, 16], [16, 2], 4]);
  assert.deepEqual([...(a?.read().subarray(0, 3) ?? [])], [0, 2, 4]);
  assert.deepEqual([...(b?.read().subarray(0, 3) ?? [])], [100, 116, 101]);
});

test('modules are named one by one where a short name means others, too', async (t) => {
  const folder = temporaryFolder(t);
  const { checkpoint } = readFixture('llama');
  const adapters = [adapterOf('model.layers.1.self_attn.q_proj.weight', 2)];
  await saveAdapters(folder, { ...checkpoint, adapters });
  const config = JSON.parse(readFileSync(join(folder, 'adapter_config.json'), 'utf8'));
  assert.deepEqual(config.target_modules, ['model.layers.1.self_attn.q_proj']);
  await assert.rejects(saveAdapters(folder, checkpoint), { code: 'unfit' });
});

test("an adapter of a head that is the embedding, too, is the head's", async (t) => {
  const folder = temporaryFolder(t);
  const { checkpoint } = readFixture('llama-llama3');
  const adapted = { ...checkpoint, adapters: [adapterOf('model.embed_tokens.weight', 2)] };
  await saveAdapters(folder, adapted);
  const config = JSON.parse(readFileSync(join(folder, 'adapter_config.json'), 'utf8'));
  assert.deepEqual(config.target_modules, ['lm_head']);
});
