import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { readGguf } from '../src/files/gguf/read-gguf.ts';
import { decoderIn } from '../src/graph-of.ts';
import { type Checkpoint, graphOf, openCheckpoint, saveGguf } from '../src/index.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';
import { folderOf, readFixture as readFiles, temporaryFolder } from './setting.ts';

test('a GGUF file of Gemma 3 has the RoPE settings of each kind of layer', async (t) => {
  const { checkpoint } = readFixture('gemma3');
  const layers = [...checkpoint.tensors].filter(([name]) => name.includes('.0.'));
  const more = [2, 3, 4, 5].flatMap((layer) =>
    layers.map(([name, tensor]) => [name.replace('.0.', `.${layer}.`), tensor] as const),
  );
  const config = {
    ...checkpoint.config,
    num_hidden_layers: 6,
    layer_types: undefined,
    query_pre_attn_scalar: 8,
  };
  const path = join(temporaryFolder(t), 'model.gguf');
  await saveGguf(path, { ...checkpoint, config, tensors: new Map([...checkpoint.tensors, ...more]) });
  assert.deepEqual(decoderIn(openCheckpoint(path)).layers, decoderIn({ config }).layers);
});

test('saveGguf takes a Llama config without num_key_value_heads', async (t) => {
  const { checkpoint } = readFixture('llama');
  const { num_key_value_heads: _, ...config } = checkpoint.config;
  const tensors = new Map(
    [...checkpoint.tensors].map(([name, tensor]) => [
      name,
      checkpoint.tensors.get(name.replace(/[kv]_proj/, 'q_proj')) ?? tensor,
    ]),
  );
  const path = join(temporaryFolder(t), 'model.gguf');
  await saveGguf(path, { ...checkpoint, config, tensors }, { storage: 'float32' });
  const keys = 'model.layers.0.self_attn.k_proj.weight';
  assert.deepEqual(openCheckpoint(path).tensors.get(keys)?.read(), tensors.get(keys)?.read());
});

/** All that decides the logits. */
function computed(checkpoint: Checkpoint): unknown {
  const { nodes, initializers } = graphOf(checkpoint).graph;
  return { nodes, initializers };
}

for (const name of ['olmo3', 'smollm3', 'granite', 'lfm2'])
  test(`a GGUF file of llama.cpp's converter has the model of its folder: ${name}`, (t) => {
    const folder = folderOf(t, readFiles(name));
    assert.deepEqual(computed(openCheckpoint(join(folder, 'model.gguf'))), computed(openCheckpoint(folder)));
  });

for (const name of ['olmo3', 'smollm3', 'granite', 'lfm2'])
  test(`saveGguf writes the model that llama.cpp's converter writes: ${name}`, async (t) => {
    const folder = folderOf(t, readFiles(name));
    const [own, theirs] = [join(folder, 'own.gguf'), join(folder, 'model.gguf')];
    await saveGguf(own, openCheckpoint(folder));
    assert.deepEqual(computed(openCheckpoint(own)), computed(openCheckpoint(theirs)));
  });

test('Granite 4 has its logits as a GGUF file of Granite 3', async (t) => {
  const { checkpoint, tokens, logits } = readFixture('granitemoehybrid');
  const path = join(temporaryFolder(t), 'model.gguf');
  await saveGguf(path, checkpoint, { storage: 'float32' });
  const given = await runGraph(graphOf(openCheckpoint(path)), { tokens: tokensTensor(tokens) });
  assert.ok(logits.every((value, index) => Math.abs(value - (given.logits?.[index] as number)) < 1e-4));
});

test('saveGguf knows the pre-tokenizer of Granite 4, which keeps the matches instead of isolating them', async (t) => {
  const files = readFiles('granite');
  const tokenizer = JSON.parse(String(files.get('tokenizer.json')));
  Object.assign(tokenizer.pre_tokenizer.pretokenizers[0], { behavior: 'Removed', invert: true });
  const folder = folderOf(t, [...files, ['tokenizer.json', Buffer.from(JSON.stringify(tokenizer))]]);
  await saveGguf(join(folder, 'own.gguf'), openCheckpoint(folder));
  assert.equal(readGguf(join(folder, 'own.gguf')).metadata.text('tokenizer.ggml.pre'), 'dbrx');
});

// The first two have other patterns of layers than llama.cpp assumes, and this LFM2 has biases.
for (const name of ['olmo3', 'smollm3', 'ministral', 'ministral3', 'apertus', 'lfm2', 'qwen3_5', 'gemma4'])
  test(`saveGguf refuses what it cannot store exactly: ${name}`, (t) =>
    assert.rejects(saveGguf(join(temporaryFolder(t), 'model.gguf'), readFixture(name).checkpoint), {
      code: 'unfit',
      message: /Export a folder/,
    }));
