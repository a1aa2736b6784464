import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type ChatOptions, openChat } from '@murmuration/run';
import { writeTinyChatModel } from '../../../../test/tiny-chat-model.ts';
import { chat } from '../../src/chat/chat.ts';
import { createGivenTurns } from '../../src/chat/turns.ts';
import { runMurmur } from '../murmur-process.ts';
import { openDashboard } from './dashboard-client.ts';

const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-chat-'));
const [original, data] = [join(scratch, 'model'), join(scratch, 'data.jsonl')];
const user = (content: string) => ({ role: 'user', content });

before(async () => {
  const text = Array.from({ length: 40 }, (_, index) =>
    JSON.stringify({ messages: [user(`what follows ${index} ?`), { role: 'assistant', content: 'more .' }] }),
  ).join('\n');
  writeFileSync(data, text);
  await writeTinyChatModel(original, text);
});
after(() => rmSync(scratch, { recursive: true, force: true }));

/** What `murmur chat --temperature 0` prints. */
async function terminalAnswers(place: ChatOptions, questions: readonly string[]): Promise<string> {
  const conversation = await openChat({ ...place, temperature: 0 });
  let printed = '';
  const write = (text: string): void => {
    printed += text;
  };
  const turns = createGivenTurns([...questions]);
  await chat({ conversation, turns, output: { write }, note: () => undefined });
  await conversation.close();
  return printed;
}

// By default LoRA's frozen weights are quantized to 8 bits, which changes some tokens.
for (const method of ['lora --frozen-bits 32', 'all'])
  test(`/chat answers as murmur chat does, with the base and the newest model of --train ${method}`, async (t) => {
    const store = join(scratch, method);
    const settings = `--train ${method} --rounds 2 --steps 4 --overlap 0 --context 32 --batch 2 --learning-rate 0.02`;
    const made = await runMurmur('init', '--store', store, '--model', original, ...settings.split(' '));
    assert.equal(made.code, 0, made.stderr);
    const dashboard = await openDashboard(t, store);
    const untrained = await dashboard.chat('newest', [user('what follows 1 ?')]);
    const loopback = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --threads 1'.split(' ');
    const trained = await runMurmur('start', '--store', store, '--data', data, ...loopback);
    assert.equal(trained.code, 0, trained.stderr);

    // More than the context of 64 tokens holds, so both drop the first turns.
    const questions = Array.from({ length: 8 }, (_, index) => `what follows ${index + 1} ?`);
    const talks = { newest: [] as object[], base: [] as object[] };
    const printed = { newest: '', base: '' };
    for (const question of questions)
      for (const [model, expected] of [
        ['base', 0],
        ['newest', 2],
      ] as const) {
        talks[model].push(user(question));
        const { text, round } = await dashboard.chat(model, talks[model]);
        assert.equal(round, expected);
        talks[model].push({ role: 'assistant', content: text });
        printed[model] += `${text}\n`;
      }
    assert.notEqual(printed.newest, printed.base);
    assert.equal(printed.base, await terminalAnswers({ model: original }, questions));
    assert.equal(printed.newest, await terminalAnswers({ directory: store }, questions));
    assert.deepEqual(untrained, { text: printed.base.split('\n')[0], round: 0 });

    const { status, body } = await dashboard.ask('/chat', { messages: [user('what '.repeat(100))] });
    assert.equal(status, 400);
    assert.match(body.error?.message ?? '', /too long.*context length is 64/);
  });
