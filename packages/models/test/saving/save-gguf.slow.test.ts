import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, test } from 'node:test';
import { openTokenizer, trainVocabulary } from '@murmuration/tokenizer';
import { readFixture as readSmall } from '../../../../test/tiny-checkpoints.ts';
import { readGguf } from '../../src/files/gguf/read-gguf.ts';
import { byteTokenizerSource, graphOf, openCheckpoint, saveGguf } from '../../src/index.ts';
import { folderOf, readFixture, temporaryFolder } from '../setting.ts';

const architectures =
  'llama llama3 qwen2 qwen3 gemma2 gemma3 phi3 gpt2 gptneox olmo2 qwen35 ministral3 gemma4 gemma4-k-eq-v'.split(
    ' ',
  );

describe("saveGguf writes what llama.cpp's own converter does", () => {
  for (const name of architectures)
    it(name, async (t) => {
      const folder = folderOf(t, readFixture(name));
      const path = join(folder, 'own.gguf');
      await saveGguf(path, openCheckpoint(folder), { storage: 'float32' });
      const [own, expected] = [readGguf(path), readGguf(join(folder, 'model.gguf'))];
      assert.deepEqual([...own.tensors.keys()].sort(), [...expected.tensors.keys()].sort());
      for (const [weight, tensor] of expected.tensors) {
        const values = own.tensors.get(weight)?.read() ?? [];
        assert.deepEqual(own.tensors.get(weight)?.shape, tensor.shape, weight);
        const isNear = tensor.read().every((value, at) => Math.abs(value - (values[at] as number)) < 1e-5);
        assert.ok(isNear, weight);
      }
      for (const key of ['model', 'pre'])
        assert.equal(
          own.metadata.optionalText(`tokenizer.ggml.${key}`),
          expected.metadata.optionalText(`tokenizer.ggml.${key}`),
        );
      const [read, theirs] = [openCheckpoint(path), openCheckpoint(join(folder, 'model.gguf'))];
      assert.deepEqual(graphOf(read).graph.nodes, graphOf(theirs).graph.nodes);
      const [tokenizer, reference] = [read, theirs].map((each) => openTokenizer(each.tokenizer as never));
      for (const text of ["l'été  123", 'नमस्ते दुनिया', '   x\t\ty\n\nz', '你好 👋'])
        assert.deepEqual(tokenizer?.encode(text), reference?.encode(text), text);
    });
});

const learned = readFileSync(new URL('../../../../docs/reference/supported-models.md', import.meta.url));
const vocabulary = trainVocabulary({ vocabulary: 400, groups: [{ name: 'en', texts: [learned] }] });

for (const [what, tokenizer] of [
  ['bytes', byteTokenizerSource()],
  ['a vocabulary of its own', vocabulary],
] as const)
  test(`a run with ${what} has its tokens in a GGUF file, too`, async (t) => {
    const { checkpoint } = readSmall('gpt2');
    const path = join(temporaryFolder(t), 'model.gguf');
    const shape = [tokenizer.vocabulary, Number(checkpoint.config.n_embd)] as const;
    const read = () => new Float32Array(shape[0] * shape[1]);
    const embedding = { shape, storage: 'float32', read };
    const tensors = new Map([...checkpoint.tensors, ['transformer.wte.weight', embedding]]);
    await saveGguf(path, { ...checkpoint, tensors, tokenizer });
    const found = openCheckpoint(path).tokenizer;
    assert.ok(found);
    assert.deepEqual([found.begin, found.end], [tokenizer.begin, tokenizer.end]);
    const [own, expected] = [openTokenizer(found), openTokenizer(tokenizer)];
    for (const text of ['the mill, 1912', 'हिन्दी में\n\n  x'])
      assert.deepEqual([...own.encode(text)], [...expected.encode(text)]);
  });

test('settings that such files do not have are refused', async (t) => {
  const path = join(temporaryFolder(t), 'model.gguf');
  for (const name of ['mistral', 'llama-dynamic'])
    await assert.rejects(saveGguf(path, readSmall(name).checkpoint), {
      code: 'unfit',
      message: /Export a folder/,
    });
});
