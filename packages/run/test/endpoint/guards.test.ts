import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type RequestOptions, request } from 'node:http';
import { describe, type TestContext, test } from 'node:test';
import { bodyBytesMax } from '@murmuration/system/web';
import OpenAI from 'openai';
import { until } from '../../../../test/until.ts';
import { answersMax } from '../../src/endpoint/defaults.ts';
import { createEndpoint, type Endpoint, type EndpointInit } from '../../src/endpoint/index.ts';
import { createScriptedModel, type ScriptedModel, type ScriptedModelInit } from './scripted-model.ts';

interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Unlike `fetch`, sends whatever `Host` and `Origin` it is told. */
async function ask(
  url: string,
  { body, ...options }: RequestOptions & { readonly body?: string } = {},
): Promise<Answer> {
  const sent = request(url, { method: body === undefined ? 'GET' : 'POST', agent: false, ...options });
  sent.end(body);
  const [response] = await once(sent, 'response');
  let text = '';
  for await (const chunk of response) text += chunk;
  return { status: response.statusCode, headers: response.headers, text };
}

async function start(t: TestContext, init: Omit<EndpointInit, 'model'> = {}, how: ScriptedModelInit = {}) {
  const model = createScriptedModel(how);
  const endpoint: Endpoint = await createEndpoint({ port: 0, ...init, model });
  t.after(() => endpoint.close());
  const client = new OpenAI({ baseURL: endpoint.url, apiKey: endpoint.key ?? 'none', maxRetries: 0 });
  return { model, endpoint, client, models: `${endpoint.url}/models` };
}

const chat = { model: 'common-model', messages: [{ role: 'user', content: 'hello' }] } as const;
const chatRequest = () => ({ ...chat, messages: [...chat.messages] });
const endless: ScriptedModelInit = { paceMs: 2, context: 1e6, answer: () => 'x'.repeat(1e5) };

describe('the endpoint lets in', () => {
  test('only who calls this machine by its own name', async (t) => {
    const { models } = await start(t);
    for (const host of ['localhost:8080', '127.0.0.1', '[::1]:8080', 'murmur.localhost'])
      assert.equal((await ask(models, { headers: { host } })).status, 200, host);
    for (const host of ['example.org', '127.0.0.1.example.org:8080', '192.168.1.2']) {
      const { status, text } = await ask(models, { headers: { host } });
      assert.equal(status, 403, host);
      assert.match(text, /Host .* is not allowed\. Use localhost or 127.0.0.1/);
    }
    assert.equal((await ask(models, { headers: { host: 'a b' } })).status, 400);
  });

  test('web pages that it was told of', async (t) => {
    const origin = 'https://chat.example.org';
    const [strict, open, all] = await Promise.all([
      start(t),
      start(t, { origins: [origin] }),
      start(t, { origins: ['*'] }),
    ]);
    const refused = await ask(strict.models, { headers: { origin } });
    assert.equal(refused.status, 403);
    assert.match(refused.text, /--origin https:\/\/chat\.example\.org/);
    assert.equal(refused.headers['access-control-allow-origin'], undefined);
    assert.equal((await ask(open.models, { headers: { origin: 'https://example.org' } })).status, 403);
    for (const { models } of [open, all]) {
      const { status, headers } = await ask(models, { headers: { origin } });
      assert.deepEqual([status, headers['access-control-allow-origin']], [200, origin]);
    }
    const asked = await ask(`${open.endpoint.url}/chat/completions`, {
      method: 'OPTIONS',
      headers: { origin, 'access-control-request-headers': 'authorization,x-stainless-os' },
    });
    assert.equal(asked.status, 204);
    assert.equal(asked.headers['access-control-allow-headers'], 'authorization,x-stainless-os');
  });

  test('who has the key, where there is one', async (t) => {
    const { endpoint, client, models } = await start(t, { key: 'a-key-for-tests' });
    assert.equal(endpoint.key, 'a-key-for-tests');
    assert.equal((await client.models.list()).data.length, 1);
    for (const authorization of ['Bearer another', 'a-key-for-tests', 'Bearer a-key-for-tests2'])
      assert.equal((await ask(models, { headers: { authorization } })).status, 401);
    await assert.rejects(client.withOptions({ apiKey: 'wrong' }).models.list(), {
      status: 401,
      code: 'invalid_api_key',
    });
    await assert.rejects(createEndpoint({ model: createScriptedModel(), port: 0, key: 'ä b' }), {
      code: 'bad-option',
    });
  });

  test('nobody without a key where others reach it', async (t) => {
    const { endpoint, models } = await start(t, { host: '0.0.0.0' });
    assert.match(endpoint.key ?? '', /^[\w-]{22}$/);
    const local = models.replace('0.0.0.0', '127.0.0.1');
    assert.equal((await ask(local)).status, 401);
    const headers = { host: 'murmur.example.org', authorization: `Bearer ${endpoint.key}` };
    assert.equal((await ask(local, { headers })).status, 200);
  });
});

describe('the endpoint refuses', () => {
  test('paths, methods and bodies that it does not know, and says which it does', async (t) => {
    const { endpoint, models } = await start(t);
    const at = (path: string): string => `${endpoint.url}${path}`;
    for (const [answer, status, message] of [
      [
        await ask(at('/embeddings'), { body: '{}' }),
        404,
        /Available routes: GET \/v1\/models, POST \/v1\/chat/,
      ],
      [await ask(models, { body: '{}' }), 405, /Method POST is not allowed\. Use GET \/v1\/models/],
      [await ask(at('/completions'), { body: '{"prompt":' }), 400, /is not valid JSON: /],
      [await ask(at('/completions'), { body: '' }), 400, /it is empty/],
      [await ask(at('/completions'), { body: '[1]' }), 400, /must be a JSON object, got \[1\]/],
    ] as const) {
      assert.equal(answer.status, status, answer.text);
      assert.match((JSON.parse(answer.text) as { error: { message: string } }).error.message, message);
    }
  });

  test('too much text, announced or not', async (t) => {
    const { endpoint } = await start(t);
    const body = JSON.stringify({ prompt: 'a'.repeat(bodyBytesMax) });
    for (const headers of [{}, { 'transfer-encoding': 'chunked' }]) {
      const { status, text } = await ask(`${endpoint.url}/completions`, { body, headers });
      assert.equal(status, 413);
      assert.match(text, /limit of 2097152 bytes/);
    }
  });

  test('no body for coming in chunks', async (t) => {
    const { endpoint } = await start(t);
    const headers = { 'transfer-encoding': 'chunked' };
    const { status, text } = await ask(`${endpoint.url}/chat/completions`, {
      body: JSON.stringify(chat),
      headers,
    });
    assert.equal(status, 200, text);
  });

  test('more answers than may wait, while other paths are answered', async (t) => {
    const { client } = await start(t, {}, endless);
    const leave = new AbortController();
    const requests = Array.from({ length: answersMax + 1 }, () =>
      client.chat.completions
        .create(chatRequest(), { signal: leave.signal })
        .catch((error: unknown) => error),
    );
    const refused = await Promise.race(requests);
    assert.ok(refused instanceof OpenAI.RateLimitError, String(refused));
    assert.equal(refused.headers.get('retry-after'), '5');
    assert.equal((await client.models.list()).data.length, 1);
    leave.abort();
    const left = (await Promise.all(requests)).filter((error) => error instanceof OpenAI.APIUserAbortError);
    assert.equal(left.length, answersMax);
  });
});

describe('the endpoint stops writing', () => {
  const stopped = ({ asked }: ScriptedModel): number =>
    asked.filter(({ options }) => options.signal?.aborted).length;

  test('when its client goes away, and writes for the next one', async (t) => {
    const { client, model } = await start(
      t,
      {},
      { ...endless, answer: (prompt) => (prompt.includes('short') ? 'short' : 'x'.repeat(1e5)) },
    );
    const stream = await client.chat.completions.create({ ...chatRequest(), stream: true });
    for await (const { choices } of stream) if (choices[0]?.delta.content) break;
    const leave = new AbortController();
    const whole = client.chat.completions.create(chatRequest(), { signal: leave.signal });
    await until('the model has both requests', () => model.asked.length === 2);
    leave.abort();
    await assert.rejects(whole, OpenAI.APIUserAbortError);
    await until('both answers are stopped', () => stopped(model) === 2);
    const next = await client.completions.create({ model: 'common-model', prompt: 'short' });
    assert.equal(next.choices[0]?.text, 'short');
  });

  test('when it closes, and tells the clients', async (t) => {
    const { client, endpoint, model } = await start(t, {}, endless);
    const stream = await client.chat.completions.create({ ...chatRequest(), stream: true });
    const whole = client.chat.completions.create(chatRequest());
    const [streamed, waited] = [
      assert.rejects(async () => {
        for await (const _ of stream);
      }, /The endpoint is shutting down/),
      assert.rejects(whole, { status: 503 }),
    ];
    // Once a later request is answered, the second one waits for its turn.
    await client.models.list();
    await until('the first answer is being written', () => model.written >= 10);
    await endpoint.close();
    await Promise.all([streamed, waited]);
    assert.deepEqual([model.asked.length, stopped(model)], [1, 1]);
    await assert.rejects(ask(endpoint.url), { code: 'ECONNREFUSED' });
  });
});

test('an endpoint whose port is taken says so', async (t) => {
  const { endpoint } = await start(t);
  const port = Number(new URL(endpoint.url).port);
  await assert.rejects(createEndpoint({ model: createScriptedModel(), port }), {
    code: 'not-listening',
    message: `Cannot listen on 127.0.0.1:${port}: the port is in use.`,
  });
});

test('a fault of the model is told to its operator, not to the client', async (t) => {
  const faults: unknown[] = [];
  const { client } = await start(
    t,
    { onFault: (error) => faults.push(error) },
    {
      answer() {
        throw new Error('/home/ada/my-run is broken');
      },
    },
  );
  await assert.rejects(client.chat.completions.create(chatRequest()), (error) => {
    assert.ok(error instanceof OpenAI.InternalServerError);
    assert.doesNotMatch(error.message, /ada/);
    return true;
  });
  assert.match(String(faults), /ada/);
});
