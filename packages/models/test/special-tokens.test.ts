import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { specialTokensMetadata, type TokenizerSource } from '@murmuration/tokenizer';
import { readGguf } from '../src/files/gguf/read-gguf.ts';
import { graphOf, openCheckpoint, saveGguf, withSpecialTokens } from '../src/index.ts';
import { folderOf, readFixture } from './setting.ts';

test('withSpecialTokens has those of the metadata, or else those that config.json names', (t) => {
  const checkpoint = openCheckpoint(folderOf(t, readFixture('gemma3')));
  const { specialTokens, ...source } = checkpoint.tokenizer as TokenizerSource;
  const config = { ...checkpoint.config, bos_token_id: 2, eos_token_id: [1], pad_token_id: 0 };
  const model = graphOf({ ...checkpoint, config });
  assert.deepEqual(withSpecialTokens(source, model).specialTokens, {
    bos_token: '<bos>',
    eos_token: '<eos>',
    pad_token: '<pad>',
  });
  const metadata = { ...model.metadata, ...specialTokensMetadata(checkpoint.tokenizer) };
  assert.equal(specialTokens?.mask_token, '<mask>');
  assert.deepEqual(withSpecialTokens(source, { ...model, metadata }).specialTokens, specialTokens);
});

test("saveGguf has the special tokens of llama.cpp's converter, and the end of a turn beside EOS", async (t) => {
  const folder = folderOf(t, readFixture('gemma3'));
  const checkpoint = openCheckpoint(folder);
  const chat = '{% for m in messages %}{{ m.content }}<mask>{% endfor %}';
  const tokenizer = { ...(checkpoint.tokenizer as TokenizerSource), chat };
  await saveGguf(join(folder, 'own.gguf'), { ...checkpoint, tokenizer });
  const tokenOf = (file: string, name: string): string | undefined => {
    const { metadata } = readGguf(join(folder, file));
    const id = metadata.optionalNumber(`tokenizer.ggml.${name}_token_id`);
    return metadata.texts('tokenizer.ggml.tokens')[id ?? -1];
  };
  for (const name of ['bos', 'eos', 'unknown', 'padding']) {
    assert.ok(tokenOf('model.gguf', name), name);
    assert.equal(tokenOf('own.gguf', name), tokenOf('model.gguf', name), name);
  }
  assert.equal(tokenOf('own.gguf', 'eot'), '<mask>');
});
