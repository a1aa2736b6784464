import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { readGguf } from '../src/files/gguf/read-gguf.ts';
import { decoderIn } from '../src/graph-of.ts';
import { type Checkpoint, graphOf, hasGgufForm, openCheckpoint, saveGguf } from '../src/index.ts';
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

test('a GGUF file keeps a byte order mark at the start of a string, as in tokens of Gemma', async (t) => {
  const path = join(temporaryFolder(t), 'model.gguf');
  await saveGguf(path, readFixture('llama').checkpoint, { name: '\ufeffa' });
  assert.equal(readGguf(path).metadata.text('general.name'), '\ufeffa');
});

const converted = ['olmo3', 'smollm3', 'granite', 'lfm2', 'ministral3', 'gemma4', 'gemma4-k-eq-v'];

/** All that decides the logits. */
function computed(checkpoint: Checkpoint): unknown {
  const { nodes, initializers } = graphOf(checkpoint).graph;
  return { nodes, initializers };
}

for (const name of converted)
  test(`a GGUF file of llama.cpp's converter has the model of its folder: ${name}`, (t) => {
    const folder = folderOf(t, readFiles(name));
    assert.deepEqual(computed(openCheckpoint(join(folder, 'model.gguf'))), computed(openCheckpoint(folder)));
  });

for (const name of converted)
  test(`saveGguf writes the model that llama.cpp's converter writes: ${name}`, async (t) => {
    const folder = folderOf(t, readFiles(name));
    const [own, theirs] = [join(folder, 'own.gguf'), join(folder, 'model.gguf')];
    await saveGguf(own, openCheckpoint(folder));
    assert.deepEqual(computed(openCheckpoint(own)), computed(openCheckpoint(theirs)));
  });

test('saveGguf knows the pre-tokenizer of Granite 4, which keeps the matches instead of isolating them', async (t) => {
  const files = readFiles('granite');
  const tokenizer = JSON.parse(String(files.get('tokenizer.json')));
  Object.assign(tokenizer.pre_tokenizer.pretokenizers[0], { behavior: 'Removed', invert: true });
  const folder = folderOf(t, [...files, ['tokenizer.json', Buffer.from(JSON.stringify(tokenizer))]]);
  await saveGguf(join(folder, 'own.gguf'), openCheckpoint(folder));
  assert.equal(readGguf(join(folder, 'own.gguf')).metadata.text('tokenizer.ggml.pre'), 'dbrx');
});

// Granite 4 is stored as Granite 3.
for (const name of ['granitemoehybrid', 'ministral3', 'gemma4', 'gemma4-k-eq-v'])
  test(`${name} has the logits of transformers after its way through a GGUF file`, async (t) => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const path = join(temporaryFolder(t), 'model.gguf');
    await saveGguf(path, checkpoint, { storage: 'float32' });
    const given = await runGraph(graphOf(openCheckpoint(path)), { tokens: tokensTensor(tokens) });
    assert.ok(logits.every((value, index) => Math.abs(value - (given.logits?.[index] as number)) < 1e-4));
  });

test('a GGUF file of Qwen3.5 has the weights of its folder, up to the rounding of decay rates', (t) => {
  const folder = folderOf(t, readFiles('qwen35'));
  const [own, expected] = [openCheckpoint(join(folder, 'model.gguf')), openCheckpoint(folder)];
  assert.deepEqual(graphOf(own).graph.nodes, graphOf(expected).graph.nodes);
  for (const [name, tensor] of expected.tensors) {
    const values = own.tensors.get(name)?.read() ?? [];
    assert.ok(
      tensor.read().every((value, at) => Math.abs(value - (values[at] as number)) < 1e-6),
      name,
    );
  }
});

test('saveGguf refuses settings that llama.cpp would compute otherwise', async (t) => {
  const path = join(temporaryFolder(t), 'model.gguf');
  const ministral = readFixture('ministral3').checkpoint;
  for (const more of [{ attention_factor: 2 }, { mscale: 2 }]) {
    const config = {
      ...ministral.config,
      rope_parameters: { ...(ministral.config.rope_parameters as object), ...more },
    };
    await assert.rejects(saveGguf(path, { ...ministral, config }), { code: 'unfit' });
  }
  const gemma = openCheckpoint(folderOf(t, readFiles('gemma4')));
  const types = ['full_attention', 'sliding_attention', 'sliding_attention', 'full_attention'];
  await assert.rejects(
    saveGguf(path, { ...gemma, config: { ...gemma.config, layer_types: types } }),
    /shared keys/,
  );
});

test('a multimodal model has the GGUF form of its decoder', async (t) => {
  for (const [name, type] of [
    ['gemma4', 'gemma4'],
    ['qwen35', 'qwen3_5'],
    ['ministral3', 'mistral3'],
  ] as const) {
    const folder = folderOf(t, readFiles(name));
    const text = openCheckpoint(folder);
    const tensors = [...text.tensors].map(
      ([weight, tensor]) => [weight.replace(/^model/, 'model.language_model'), tensor] as const,
    );
    const [plain, seeing] = [join(folder, 'plain.gguf'), join(folder, 'seeing.gguf')];
    await saveGguf(plain, text);
    await saveGguf(seeing, {
      ...text,
      config: { model_type: type, text_config: text.config },
      tensors: new Map(tensors),
    });
    assert.ok(hasGgufForm(type) && readFileSync(seeing).equals(readFileSync(plain)), type);
  }
});

// The first two have other patterns of layers than llama.cpp assumes, this LFM2 has biases, and this Qwen3.5 has values
// of another width than its keys.
for (const name of ['olmo3', 'smollm3', 'ministral', 'apertus', 'lfm2', 'qwen3_5'])
  test(`saveGguf refuses what it cannot store exactly: ${name}`, (t) =>
    assert.rejects(saveGguf(join(temporaryFolder(t), 'model.gguf'), readFixture(name).checkpoint), {
      code: 'unfit',
      message: /Export a folder/,
    }));
