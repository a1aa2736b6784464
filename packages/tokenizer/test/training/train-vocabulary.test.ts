import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { openTokenizer, trainVocabulary } from '../../src/index.ts';
import type { VocabularyError } from '../../src/training/errors.ts';
import { anyText } from './any-text.ts';
import { declaration, languages } from './declaration.ts';
import { texts, vocabulary } from './vocabulary-fixture.ts';

const tokenizer = openTokenizer(vocabulary);
const encode = (text: string): number[] => Array.from(tokenizer.encode(text));

/** What PyPI's `tokenizers` makes of the texts; scripts/make-fixtures/vocabulary-reference.py writes the file. */
const reference: { sha256: string; vocabulary: number; tokens: number[][] } = JSON.parse(
  readFileSync(new URL('fixtures/vocabulary.json', import.meta.url), 'utf8'),
);

test('trainVocabulary gives the same bytes on every machine', () => {
  assert.equal(createHash('sha256').update(vocabulary.file).digest('hex'), reference.sha256);
});

test('trainVocabulary makes a file that PyPI applies in the same way', () => {
  for (const [at, text] of texts.entries()) {
    assert.deepEqual([vocabulary.begin, ...encode(text)], reference.tokens[at], JSON.stringify(text));
  }
});

test('trainVocabulary makes as many tokens as were asked for', () => {
  assert.equal(reference.vocabulary, 1_000);
  for (const wanted of [300, 301, 777]) {
    const made = trainVocabulary({ vocabulary: wanted, groups: languages });
    const { vocab } = JSON.parse(new TextDecoder().decode(made.file)).model;
    assert.equal(made.vocabulary, wanted);
    assert.equal(openTokenizer(made).vocabulary, wanted);
    assert.deepEqual(new Set(Object.values(vocab)), new Set(Array(wanted).keys()));
  }
});

test('trainVocabulary does not depend on the order of texts and groups', () => {
  const groups = languages
    .toReversed()
    .map(({ name, texts: articles }) => ({ name, texts: articles.toReversed() }));
  assert.deepEqual(trainVocabulary({ vocabulary: 1_000, groups }).file, vocabulary.file);
});

test('trainVocabulary loses no character', async () => {
  await fc.assert(
    fc.property(anyText, (text) => {
      assert.equal(tokenizer.decode(tokenizer.encode(text)), text);
    }),
    { numRuns: runsOf(3_000) },
  );
});

test('trainVocabulary says what each group pays', () => {
  for (const [at, { name, bytes, tokens, tokensPerByte }] of vocabulary.costs.entries()) {
    const articles = languages[at]!.texts;
    assert.equal(name, languages[at]!.name);
    assert.equal(bytes, Buffer.byteLength(articles.join('')));
    assert.equal(tokensPerByte, tokens / bytes);
    const applied = articles.reduce((sum, text) => sum + encode(text).length, 0);
    assert.ok(Math.abs(tokens / applied - 1) < 0.02, `${name}: ${tokens} tokens, ${applied} when applied`);
  }
});

test('trainVocabulary lets no language pay half as much again as is usual', () => {
  const tokens = vocabulary.costs.map((cost) => cost.tokens).sort((a, b) => a - b);
  assert.ok(tokens.at(-1)! < 1.5 * tokens[tokens.length / 2]!, `${tokens}`);
});

test('trainVocabulary gives a language with little text as many tokens', () => {
  const groups = languages.map(({ name, texts: articles }) => ({
    name,
    texts: name === 'hindi' ? articles : Array(50).fill(articles.join('\n')),
  }));
  const costOf = ({ costs }: typeof vocabulary): number => costs.find(({ name }) => name === 'hindi')!.tokens;
  const little = costOf(trainVocabulary({ vocabulary: 1_000, groups }));
  assert.ok(little < 1.03 * costOf(vocabulary), `${little} tokens instead of ${costOf(vocabulary)}`);
});

test('trainVocabulary makes a template that marks the turns of conversations', () => {
  const parts = tokenizer.arrange?.([
    { role: 'user', content: 'Salam!' },
    { role: 'assistant', content: 'Hello.' },
  ]);
  const json = JSON.parse(new TextDecoder().decode(vocabulary.file));
  const texts = new Map(Object.entries(json.model.vocab).map(([text, token]) => [token, text]));
  const read = parts?.map(({ tokens, isLearned }) => [
    Array.from(tokens, (token) => texts.get(token))
      .join('')
      .replaceAll('Ċ', '\n'),
    isLearned,
  ]);
  assert.deepEqual(read, [
    ['<|im_start|>user\nSalam!<|im_end|>\n<|im_start|>assistant\n', false],
    ['Hello.<|im_end|>', true],
    ['\n', false],
  ]);
});

test('trainVocabulary says how many tokens a short text gives', () => {
  const train = (wanted: number) =>
    trainVocabulary({ vocabulary: wanted, groups: [{ name: 'english', texts: declaration.english! }] });
  let possible = 0;
  assert.throws(
    () => train(8_192),
    (error: VocabularyError) => {
      possible = Number(error.facts.possible);
      assert.equal(error.code, 'too-little-text');
      assert.match(error.message, new RegExp(`of 8,192 tokens: the text yields only ${possible}\\. `));
      return true;
    },
  );
  assert.equal(train(possible).vocabulary, possible);
});

test('trainVocabulary refuses sizes that no vocabulary has', () => {
  for (const wanted of [0, 299, 300.5, 131_073, Number.NaN]) {
    assert.throws(() => trainVocabulary({ vocabulary: wanted, groups: languages }), {
      code: 'bad-vocabulary-size',
    });
  }
});
