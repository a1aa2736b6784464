import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { byteTokenizerSource, graphOf } from '@murmuration/models';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import {
  createRememberingModel,
  createRereadingModel,
  createWriter,
  type Prompt,
  promptOfText,
  promptOfTurns,
  type Writer,
} from '@murmuration/training';
import { tinyModel } from '../../../../../test/tiny-model.ts';
import { createExportedModel } from '../../../src/index.ts';

const context = 48;
const checkpoint = tinyModel(context);
const remembering = createWriter(
  await createRememberingModel(checkpoint, { threads: 1, bits: 32 }),
  byteTokenizer,
);
const rereading = createWriter(
  createRereadingModel(
    await createExportedModel({ model: graphOf(checkpoint), context, tokenizer: byteTokenizer }, 'tiny'),
  ),
  byteTokenizer,
);
after(() => Promise.all([remembering.close(), rereading.close()]));

const greedy = { temperature: 0, seed: 'seed' } as const;
const prompts = ['Once upon a time', 'Il', 'नमस्ते'].map((text) => promptOfText(byteTokenizer, text));

const textsOf = async (
  writer: Writer,
  given: readonly Prompt[],
  options: Parameters<Writer['write']>[1],
): Promise<readonly string[]> => (await writer.write(given, options)).map(({ text }) => text);

test('what was read once is remembered: the text is that of a model which reads all again', async () => {
  for (const prompt of prompts) {
    const expected = await textsOf(rereading, [prompt], { ...greedy, tokensMax: 20 });
    assert.deepEqual(await textsOf(remembering, [prompt], { ...greedy, tokensMax: 20 }), expected);
  }
});

test('prompts of several lengths are continued together as each alone', async () => {
  const alone = await Promise.all(
    prompts.map(async (prompt) => (await textsOf(remembering, [prompt], { ...greedy, tokensMax: 20 }))[0]),
  );
  assert.deepEqual(await textsOf(remembering, prompts, { ...greedy, tokensMax: 20 }), alone);
});

test('the pieces that are told are the text, and no piece has half a character', async () => {
  const pieces: string[] = [];
  const [written] = await remembering.write(prompts.slice(0, 1), {
    temperature: 1,
    seed: 'pieces',
    tokensMax: 30,
    onText: (piece) => pieces.push(piece),
  });
  assert.equal(pieces.join(''), written?.text);
  assert.equal(written?.tokens, 30);
  assert.equal(written?.ending, 'length');
});

test('writing ends before a stop, also where it begins in one token and ends in another', async () => {
  const [whole = ''] = await textsOf(remembering, prompts.slice(0, 1), { ...greedy, tokensMax: 20 });
  const stop = whole.slice(5, 8);
  const told: string[] = [];
  const [written] = await remembering.write(prompts.slice(0, 1), {
    ...greedy,
    tokensMax: 20,
    stop: ['never', stop],
    onText: (piece) => told.push(piece),
  });
  assert.equal(written?.text, whole.slice(0, whole.indexOf(stop)));
  assert.equal(told.join(''), written?.text);
  assert.equal(written?.ending, 'stop');
});

test('a text ends where the context is full, or goes on with what is near in view', async () => {
  const prompt = promptOfText(byteTokenizer, 'x'.repeat(40));
  const [full] = await remembering.write([prompt], greedy);
  assert.deepEqual([full?.tokens, full?.ending], [context - 41, 'length']);
  const [slid] = await remembering.write([prompt], { ...greedy, tokensMax: 100, slides: true });
  assert.equal(slid?.tokens, 100);
  await assert.rejects(remembering.write([promptOfText(byteTokenizer, 'x'.repeat(47))], greedy), {
    code: 'too-long',
  });
});

test('a signal ends it, and the next call is served', async () => {
  const controller = new AbortController();
  let heard = 0;
  const writing = remembering.write(prompts.slice(0, 1), {
    ...greedy,
    tokensMax: 30,
    signal: controller.signal,
    onText: () => {
      heard++;
      controller.abort(new Error('enough'));
    },
  });
  await assert.rejects(writing, /enough/);
  assert.equal(heard, 1);
  assert.equal((await remembering.write(prompts.slice(0, 1), { ...greedy, tokensMax: 3 }))[0]?.tokens, 3);
});

for (const [problem, options] of Object.entries({
  'a temperature below 0': { temperature: -1 },
  'a share above 1': { topP: 1.5 },
  'an empty stop': { stop: [''] },
  'half a token': { tokensMax: 0.5 },
}))
  test(`refuses ${problem}`, () =>
    assert.rejects(remembering.write(prompts, { ...greedy, ...options }), { code: 'bad-option' }));

test('a tokenizer without a chat template has no conversations', () => {
  assert.throws(() => promptOfTurns(byteTokenizer, [{ role: 'user', content: 'hello' }]), {
    code: 'no-conversations',
  });
});

test('prompts have no token in front where the tokenizer adds none', () => {
  const chat =
    '{% for m in messages %}{{ m.content }};{% endfor %}{% if add_generation_prompt %}>{% endif %}';
  const tokenizer = openTokenizer({ ...byteTokenizerSource(), begin: undefined, chat });
  assert.deepEqual(promptOfText(tokenizer, 'a').tokens, [97]);
  assert.deepEqual(promptOfTurns(tokenizer, [{ role: 'user', content: 'a' }]).tokens, [
    ...Buffer.from('a;>'),
  ]);
  assert.deepEqual(promptOfText(byteTokenizer, 'a').tokens, [byteTokenizer.begin, 97]);
});

test('logits that are not finite are a WriterError', async () => {
  const logits = async (tokens: BigInt64Array) => new Float32Array(260 * tokens.length).fill(Number.NaN);
  const diverged = { context, tokenizer: byteTokenizer, inputs: [], logits, release: async () => undefined };
  const writer = createWriter(createRereadingModel(diverged), byteTokenizer);
  await assert.rejects(writer.write(prompts, greedy), { name: 'WriterError', code: 'not-finite' });
});
