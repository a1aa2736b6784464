import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ModelFiles } from '../../src/files/model-files.ts';
import { createTokenizerSource, filesOfTokenizer, type TokenizerSource } from '../../src/index.ts';
import { chatSource } from '../chat-tokenizer.ts';

const settingsOf = (source: TokenizerSource): ModelFiles =>
  JSON.parse(new TextDecoder().decode(filesOfTokenizer(source)['tokenizer_config.json'])) as ModelFiles;

const original = {
  add_bos_token: false,
  bos_token: '<|im_start|>',
  eos_token: '<|im_end|>',
  unk_token: '<|endoftext|>',
  pad_token: '<pad>',
  additional_special_tokens: ['<|im_start|>', '<|im_end|>'],
  chat_template: '\n{% for m in messages %}{{ m.content + eos_token }}{% endfor %}',
};

test('filesOfTokenizer writes the special tokens and the template of the original', () => {
  const source = chatSource(original);
  assert.deepEqual(settingsOf(source), { tokenizer_class: 'PreTrainedTokenizerFast', ...original });
  assert.deepEqual(createTokenizerSource(source.file, settingsOf(source)), source);
});

test('filesOfTokenizer takes the tokens that the template names where a run remembers none', () => {
  const { specialTokens: _, ...source } = chatSource(original);
  assert.equal(settingsOf(source).eos_token, '<|im_end|>');
});

test('filesOfTokenizer names no token that the vocabulary lacks', () => {
  const source = { ...chatSource({}), specialTokens: { pad_token: '<new>' } };
  assert.equal(settingsOf(source).pad_token, undefined);
});
