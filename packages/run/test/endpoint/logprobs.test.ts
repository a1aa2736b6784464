import assert from 'node:assert/strict';
import { test } from 'node:test';
import type OpenAI from 'openai';
import { endToken, serveLogits } from './serve-logits.ts';

const [a, b, c] = [97, 98, 99];
/** Probabilities of 1/2, 1/3 and 1/6 at every step. */
const steady = (): Record<number, number> => ({ [a]: Math.log(3), [b]: Math.log(2), [c]: 0 });
const [half, third, sixth] = [-Math.LN2, -Math.log(3), -Math.log(6)];
const rounded = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_, each) => (typeof each === 'number' ? Number(each.toFixed(5)) : each));
const assertNear = (actual: unknown, expected: unknown): void =>
  assert.deepEqual(rounded(actual), rounded(expected));
const greedy = { model: 'm', temperature: 0 };

test('logprobs with echo scores the prompt and the completion, whole or streamed', async (t) => {
  const { client } = await serveLogits(t, steady);
  const request = { ...greedy, prompt: 'acé', echo: true, logprobs: 1, max_tokens: 1 };
  const expected = {
    tokens: ['a', 'c', '', 'é', 'a'],
    token_logprobs: [null, sixth, -9_999, -9_999, half],
    top_logprobs: [null, { a: half, c: sixth }, { a: half, '': -9_999 }, { a: half, é: -9_999 }, { a: half }],
    text_offset: [0, 1, 2, 2, 3],
  };
  assertNear((await client.completions.create(request)).choices, [
    { index: 0, text: 'acéa', logprobs: expected, finish_reason: 'length' },
  ]);
  const pieces: OpenAI.CompletionChoice[] = [];
  for await (const { choices } of await client.completions.create({ ...request, stream: true }))
    pieces.push(...choices);
  assertNear(pieces, [
    { index: 0, text: 'acéa', logprobs: expected, finish_reason: null },
    { index: 0, text: '', logprobs: null, finish_reason: 'length' },
  ]);
  const plain = await client.completions.create({ ...request, echo: false, logprobs: 0 });
  assertNear(plain.choices[0]?.logprobs?.top_logprobs, [{ a: half }]);
});

test('max_tokens 0 scores a batch of token arrays, up to the whole context', async (t) => {
  const { client, answered } = await serveLogits(t, steady);
  const prompt = [2, 3, 4, 5, 6, 7, 8, 9, 600].map((length) => Array<number>(length).fill(b));
  const request = { ...greedy, prompt, echo: true, logprobs: 0, max_tokens: 0 };
  const { choices, usage } = await client.completions.create(request);
  assertNear(
    choices.map(({ logprobs }) => logprobs?.token_logprobs),
    prompt.map((tokens) => tokens.map((_, at) => (at === 0 ? null : third))),
  );
  assert.deepEqual(usage, { prompt_tokens: 644, completion_tokens: 0, total_tokens: 644 });
  assert.equal(answered[0]?.bytes, 8 * (644 - 9));
  await assert.rejects(client.completions.create({ ...request, max_tokens: 1 }), {
    code: 'context_length_exceeded',
  });
});

test('a chat has logprobs and top_logprobs for each token, whole or streamed', async (t) => {
  const { client } = await serveLogits(t, (step) => (step < 2 ? steady() : { [endToken]: Math.LN2, [b]: 0 }));
  const request = {
    ...greedy,
    messages: [{ role: 'user' as const, content: 'hi' }],
    logprobs: true,
    top_logprobs: 2,
  };
  const first = { token: 'a', logprob: half, bytes: [a] };
  const second = { token: 'b', logprob: third, bytes: [b] };
  const end = { token: '', logprob: Math.log(2 / 3), bytes: [] };
  const letter = { ...first, top_logprobs: [first, second] };
  for (const { choices } of [
    await client.chat.completions.create(request),
    await client.chat.completions.stream(request).finalChatCompletion(),
  ])
    assertNear(choices[0]?.logprobs?.content, [letter, letter, { ...end, top_logprobs: [end, second] }]);
});

test('penalties lower the logits of generated tokens, and leave logprobs as they are', async (t) => {
  const { client } = await serveLogits(t, steady);
  // The logits are 1.10, 0.69 and 0. The prompt's tokens do not count.
  const write = async (penalties: object): Promise<OpenAI.CompletionChoice | undefined> =>
    (await client.completions.create({ ...greedy, prompt: 'aaa', max_tokens: 6, logprobs: 0, ...penalties }))
      .choices[0];
  assert.equal((await write({}))?.text, 'aaaaaa');
  assert.equal((await write({ presence_penalty: 0.5 }))?.text, 'abaaaa');
  assert.equal((await write({ frequency_penalty: 0.5 }))?.text, 'ababac');
  assert.equal((await write({ presence_penalty: 2, frequency_penalty: -1 }))?.text, 'abaaaa');
  assertNear((await write({ presence_penalty: 2 }))?.logprobs?.token_logprobs, [
    half,
    third,
    sixth,
    half,
    half,
    half,
  ]);
  await assert.rejects(write({ frequency_penalty: 2.5 }), { status: 400, message: /from -2 to 2, got 2\.5/ });
});
