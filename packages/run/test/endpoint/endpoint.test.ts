import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import OpenAI from 'openai';
import { createEndpoint, type Endpoint } from '../../src/endpoint/index.ts';
import { createScriptedModel, type ScriptedModel } from './scripted-model.ts';

const model = 'common-model';
const messages = [{ role: 'user', content: 'hello' }] as const;

/** Everything that a stream gives. */
async function collect<T>(stream: AsyncIterable<T>): Promise<T[]> {
  const items: T[] = [];
  for await (const item of stream) items.push(item);
  return items;
}

describe('the endpoint, asked by the official client', () => {
  let scripted: ScriptedModel;
  let endpoint: Endpoint;
  let client: OpenAI;
  before(async () => {
    scripted = createScriptedModel();
    endpoint = await createEndpoint({ model: scripted, port: 0 });
    client = new OpenAI({ baseURL: endpoint.url, apiKey: 'none', maxRetries: 0 });
  });
  after(() => endpoint.close());

  test('lists its model', async () => {
    assert.deepEqual(
      (await collect(client.models.list())).map(({ id }) => id),
      [model],
    );
    assert.equal((await client.models.retrieve(model)).object, 'model');
  });

  test('answers a conversation, and names the round', async () => {
    const answer = await client.chat.completions.create({
      model,
      messages: [
        { role: 'developer', content: 'Be kind.' },
        { role: 'user', content: [{ type: 'text', text: 'hello' }] },
      ],
    });
    assert.equal(answer.model, 'common-model@round-42');
    assert.equal(answer.system_fingerprint, 'fp_0123456789abcdef');
    assert.match(answer.id, /^chatcmpl-/);
    const [choice] = answer.choices;
    assert.deepEqual(choice?.message, { role: 'assistant', content: 'You said: user: hello', refusal: null });
    assert.equal(choice?.finish_reason, 'stop');
    const prompt = 'system: Be kind.\nuser: hello\nassistant: ';
    assert.deepEqual(scripted.asked.at(-1)?.prompts, [prompt]);
    assert.deepEqual(answer.usage, {
      prompt_tokens: prompt.length + 1,
      completion_tokens: 22,
      total_tokens: prompt.length + 23,
    });
  });

  test('streams a conversation, with the usage at the end when that is wanted', async () => {
    const chunks = await collect(
      await client.chat.completions.create({
        model,
        messages: [...messages],
        n: 2,
        stream: true,
        stream_options: { include_usage: true },
      }),
    );
    for (const index of [0, 1]) {
      const mine = chunks.flatMap(({ choices }) => choices.filter((choice) => choice.index === index));
      assert.equal(mine[0]?.delta.role, 'assistant');
      assert.equal(mine.map(({ delta }) => delta.content ?? '').join(''), 'You said: user: hello');
      assert.deepEqual(
        mine.map(({ finish_reason }) => finish_reason).filter((reason) => reason !== null),
        ['stop'],
      );
    }
    assert.deepEqual(chunks.at(-1)?.choices, []);
    assert.equal(chunks.at(-1)?.usage?.completion_tokens, 44);
    assert.ok(chunks.slice(0, -1).every(({ usage }) => usage === null));
    const plain = await collect(
      await client.chat.completions.create({ model, messages: [...messages], stream: true }),
    );
    assert.ok(plain.every((chunk) => !('usage' in chunk)));
  });

  test('continues texts, lists of texts and tokens', async () => {
    const create = (body: Omit<OpenAI.CompletionCreateParamsNonStreaming, 'model'>) =>
      client.completions.create({ model, ...body });
    const one = await create({ prompt: 'abc', echo: true, max_tokens: 99 });
    assert.equal(one.choices[0]?.text, 'abcYou said: abc');
    const many = await create({ prompt: ['a', 'b'], n: 2, max_tokens: 99 });
    assert.deepEqual(
      many.choices.map(({ index, text }) => [index, text]),
      [
        [0, 'You said: a'],
        [1, 'You said: a'],
        [2, 'You said: b'],
        [3, 'You said: b'],
      ],
    );
    assert.equal(many.usage?.prompt_tokens, 4);
    const tokens = Array.from(byteTokenizer.encode('né'));
    assert.equal((await create({ prompt: tokens, max_tokens: 99 })).choices[0]?.text, 'You said: né');
    assert.equal((await create({ prompt: [tokens, tokens] })).choices.length, 2);
    const short = await create({ prompt: 'a text that is longer than the default' });
    assert.deepEqual([short.choices[0]?.text.length, short.choices[0]?.finish_reason], [16, 'length']);
  });

  test('hands on how to write', async () => {
    const answer = await client.chat.completions.create({
      model,
      messages: [...messages],
      temperature: 0.5,
      top_p: 0.9,
      seed: 7,
      stop: ['hell', 'user'],
      max_completion_tokens: 300,
      max_tokens: 3,
    });
    assert.equal(answer.choices[0]?.message.content, 'You said: ');
    assert.equal(answer.choices[0]?.finish_reason, 'stop');
    const { temperature, topP, seed, stop, tokensMax } = scripted.asked.at(-1)?.options ?? {};
    assert.deepEqual(
      { temperature, topP, seed, stop, tokensMax },
      { temperature: 0.5, topP: 0.9, seed: '7/0', stop: ['hell', 'user'], tokensMax: 300 },
    );
  });

  test('writes many choices a few at once', async () => {
    const before = scripted.asked.length;
    const answer = await client.chat.completions.create({ model, messages: [...messages], n: 19 });
    assert.deepEqual(
      answer.choices.map(({ index }) => index),
      Array.from({ length: 19 }, (_, index) => index),
    );
    const groups = scripted.asked.slice(before);
    assert.deepEqual(
      groups.map(({ prompts }) => prompts.length),
      [8, 8, 3],
    );
    assert.equal(new Set(groups.map(({ options }) => options.seed)).size, 3);
  });

  test('takes the round that is the newest then, and no other one', async () => {
    scripted.round = 43;
    const create = (name: string) => client.chat.completions.create({ model: name, messages: [...messages] });
    assert.equal((await create(model)).model, 'common-model@round-43');
    assert.equal((await create('common-model@round-43')).model, 'common-model@round-43');
    for (const [name, remedy] of [
      ['common-model@round-42', /Use "common-model", currently common-model@round-43/],
      ['gpt-5', /Use "common-model"/],
    ] as const)
      await assert.rejects(create(name), (error) => {
        assert.ok(error instanceof OpenAI.NotFoundError);
        assert.deepEqual([error.code, error.param], ['model_not_found', 'model']);
        assert.match(error.message, remedy);
        return true;
      });
  });

  test('refuses what it does not know how to do, and says what to change', async () => {
    const refused = async (body: object, param: string | null, message: RegExp): Promise<void> => {
      const request = {
        model,
        messages,
        ...body,
      } as unknown as OpenAI.ChatCompletionCreateParamsNonStreaming;
      await assert.rejects(client.chat.completions.create(request), (error) => {
        assert.ok(error instanceof OpenAI.BadRequestError, String(error));
        assert.match(error.message, message);
        assert.equal(error.param, param);
        return true;
      });
    };
    const image = [{ type: 'image_url', image_url: { url: 'https://example.org/a.png' } }];
    await refused({ temperature: 3 }, 'temperature', /temperature: expected a number from 0 to 2, got 3/);
    await refused({ max_tokens: '9' }, 'max_tokens', /expected an integer from 1 to \d+, got "9"/);
    await refused({ n: 129 }, 'n', /from 1 to 128, got 129/);
    await refused({ stop: [''] }, 'stop[0]', /non-empty string, .*, got ""/);
    await refused({ messages: [] }, 'messages', /expected at least one message/);
    await refused(
      { messages: [{ role: 'function', content: '' }] },
      'messages[0].role',
      /"assistant" or "tool", got "function"/,
    );
    await refused({ messages: [{ role: 'user', content: image }] }, 'messages[0].content', /images/);
    await refused({ tools: [{ type: 'function' }] }, 'tools[0]', /expected a list of tools/);
    await refused({ messages: [{ role: 'assistant' }] }, 'messages[0].content', /expected a string/);
    await refused({ functions: [{ name: 'a' }] }, 'functions', /is not supported\. Omit it/);
    await refused({ top_logprobs: 2 }, 'top_logprobs', /"logprobs" must be true/);
    await refused({ response_format: { type: 'json_object' } }, 'response_format', /is not supported/);
    const long = [{ role: 'user', content: 'a'.repeat(600) }];
    await refused(
      { messages: long },
      null,
      /is 512 tokens for prompt and completion together, got 619\. Shorten the prompt/,
    );
    assert.equal(
      scripted.asked.at(-1)?.prompts[0]?.includes('aaa'),
      false,
      'nothing of it reached the model',
    );
  });

  test('ignores what asks for nothing, and what it does not know', async () => {
    const harmless = {
      tools: [],
      tool_choice: 'auto',
      logprobs: null,
      frequency_penalty: 0,
      response_format: { type: 'text' },
      user: 'ada',
      keep_alive: '5m',
      stop: null,
    };
    const request = {
      model,
      messages,
      ...harmless,
    } as unknown as OpenAI.ChatCompletionCreateParamsNonStreaming;
    const answer = await client.chat.completions.create(request);
    assert.equal(answer.choices[0]?.message.content, 'You said: user: hello');
  });
});

test('a model without a form for conversations says what to use instead', async (t) => {
  const endpoint = await createEndpoint({
    model: createScriptedModel({ tokenizer: byteTokenizer }),
    port: 0,
  });
  t.after(() => endpoint.close());
  const client = new OpenAI({ baseURL: endpoint.url, apiKey: 'none', maxRetries: 0 });
  await assert.rejects(client.chat.completions.create({ model, messages: [...messages] }), {
    status: 400,
    code: 'no_conversations',
    message: /Use text completion instead/,
  });
  assert.equal((await client.completions.create({ model, prompt: 'a' })).choices[0]?.text, 'You said: a');
});
