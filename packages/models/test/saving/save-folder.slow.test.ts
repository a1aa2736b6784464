import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import { fc } from '../../../../test/properties.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import {
  byteTokenizerSource,
  type Checkpoint,
  graphOf,
  openCheckpoint,
  saveFolder,
} from '../../src/index.ts';
import { temporaryFolder } from '../setting.ts';

const names = readdirSync(new URL('../graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

const renamed = (checkpoint: Checkpoint, rename: (name: string) => string): Checkpoint => ({
  ...checkpoint,
  tensors: new Map([...checkpoint.tensors].map(([name, tensor]) => [rename(name), tensor])),
});

for (const name of names)
  test(`a folder has the model that was saved: ${name}`, async (t) => {
    const folder = temporaryFolder(t);
    const { checkpoint } = readFixture(name);
    await saveFolder(folder, checkpoint);
    assert.deepEqual(graphOf(openCheckpoint(folder)).graph, graphOf(checkpoint).graph);
  });

test('files of weights are no larger than they may be, and their list names each weight', async (t) => {
  const folder = temporaryFolder(t);
  const { checkpoint } = readFixture('llama');
  await saveFolder(folder, checkpoint, { fileBytesMax: 5_000 });
  const parts = readdirSync(folder).filter((name) => /^model-\d{5}-of-\d{5}\.safetensors$/.test(name));
  assert.ok(parts.length > 1);
  const { weight_map } = JSON.parse(readFileSync(join(folder, 'model.safetensors.index.json'), 'utf8'));
  assert.deepEqual([...new Set(Object.values(weight_map))].sort(), parts.sort());
  assert.deepEqual(graphOf(openCheckpoint(folder)).graph, graphOf(checkpoint).graph);
});

test('weights get the names that transformers has for them today', async (t) => {
  const { checkpoint } = readFixture('gpt2');
  const older = renamed(checkpoint, (name) => name.replace('transformer.', ''));
  const seeing = readFixture('gemma3').checkpoint;
  const inside = {
    ...renamed(seeing, (name) => `language_model.${name}`),
    config: {
      model_type: 'gemma3',
      architectures: ['Gemma3ForConditionalGeneration'],
      text_config: seeing.config,
      vision_config: {},
    },
  };
  for (const [given, expected] of [
    [older, checkpoint],
    [inside, seeing],
  ] as const) {
    const folder = temporaryFolder(t);
    await saveFolder(folder, given);
    const read = openCheckpoint(folder);
    assert.equal(read.config.model_type, expected.config.model_type);
    assert.deepEqual(graphOf(read).graph, graphOf(expected).graph);
  }
});

test('numbers that a way to store them does not hold are refused', async (t) => {
  const { checkpoint } = readFixture('llama');
  const [name = ''] = checkpoint.tensors.keys();
  const tensor = { ...checkpoint.tensors.get(name), read: () => Float32Array.of(1, 70_000) };
  const tensors = new Map([...checkpoint.tensors, [name, tensor as never]]);
  await assert.rejects(saveFolder(temporaryFolder(t), { ...checkpoint, tensors }, { storage: 'float16' }), {
    code: 'unfit',
    message: /as float16: it contains 70000, .* at most 65,504\. Choose float32 or bfloat16\.$/,
  });
});

test('a tokenizer of bytes is one as a tokenizer.json, too', async (t) => {
  const folder = temporaryFolder(t);
  await saveFolder(folder, { ...readFixture('gpt2').checkpoint, tokenizer: byteTokenizerSource() });
  const { tokenizer } = openCheckpoint(folder);
  assert.ok(tokenizer);
  const { begin, end, vocabulary } = byteTokenizer;
  assert.deepEqual([tokenizer.begin, tokenizer.end, tokenizer.vocabulary], [begin, end, vocabulary]);
  const opened = openTokenizer(tokenizer);
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      assert.deepEqual([...opened.encode(text)], [...byteTokenizer.encode(text)]);
      assert.equal(opened.decode(opened.encode(text)), text);
    }),
  );
  const generation = JSON.parse(readFileSync(join(folder, 'generation_config.json'), 'utf8'));
  assert.ok([generation.eos_token_id].flat().includes(end));
});
