import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteTokenizer as tokenizer } from '@murmuration/tokenizer';
import { createRememberingModel, createWriter } from '@murmuration/training';
import OpenAI from 'openai';
import { tinyModel } from '../../../../test/tiny-model.ts';
import { until } from '../../../../test/until.ts';
import { createWaitingLine } from '../../src/endpoint/answers/waiting-line.ts';
import { createEndpoint } from '../../src/endpoint/index.ts';

test('concurrent requests and their choices reach the writer together, and get their own answers', async (t) => {
  const real = createWriter(await createRememberingModel(tinyModel(48), { threads: 1, bits: 32 }), tokenizer);
  const gate = Promise.withResolvers();
  const write = t.mock.fn((prompts, options) => gate.promise.then(() => real.write(prompts, options)));
  const now = { writer: { ...real, write }, tokenizer };
  const endpoint = await createEndpoint({ model: { name: 'm', newest: async () => now }, port: 0 });
  t.after(async () => {
    gate.resolve();
    await endpoint.close();
    await real.close();
  });
  const { completions } = new OpenAI({ baseURL: endpoint.url, apiKey: 'none', maxRetries: 0 });
  const ask = async (n) => (await completions.create({ model: 'm', prompt: `Say ${n}`, n, seed: n })).choices;
  const answers = [1, 2, 3].map(ask);
  await until('three requests have started', () => write.mock.callCount() === 3);
  answers.push(ask(19));
  await until('all choices have started', () => write.mock.callCount() === 6);
  gate.resolve();
  assert.deepEqual(await Promise.all(answers), await Array.fromAsync([1, 2, 3, 19], ask));
});

test('no third model is loaded while two are answering', async () => {
  const line = createWaitingLine();
  const events = [];
  const answer = (name) =>
    line.enter(async (turn) => {
      events.push(`start ${name}`);
      turn.use({});
      turn.pass();
      await new Promise((resolve) => setImmediate(resolve));
      events.push(`end ${name}`);
    }, new AbortController().signal);
  await Promise.all(['a', 'b', 'c'].map(answer));
  assert.deepEqual(events.slice(0, 4), ['start a', 'start b', 'end a', 'start c']);
});
