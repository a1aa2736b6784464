import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { textModel } from '@murmuration/peer';
import { limitsOf } from '@murmuration/run';
import { foundSeededRun } from '../seeded-run.ts';
import { openDashboard } from './dashboard-client.ts';

const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-chat-'));
after(() => rmSync(scratch, { recursive: true, force: true }));
const user = (content: string) => ({ role: 'user', content });

test('/chat continues the last message without a template, and rejects bad bodies', async (t) => {
  const store = join(scratch, 'text');
  await foundSeededRun(store, textModel({ context: 32, width: 32, layers: 1, heads: 2 }));
  const dashboard = await openDashboard(t, store);
  assert.ok((await dashboard.picture()).does.includes('chat'));
  const messages = [user('a text that is longer than the context of the model')];

  await limitsOf(store, { memoryBytesMax: 100e6 });
  const refused = await dashboard.ask('/chat', { messages });
  assert.equal(refused.status, 409);
  assert.match(refused.body.error?.message ?? '', /^Cannot chat: there is not enough memory.* memory limit/);
  await limitsOf(store, { memoryBytesMax: null });

  const newest = await dashboard.chat('newest', messages);
  assert.notEqual(newest.text, '');
  const leaving = new AbortController();
  await dashboard.post('/chat', { messages }, leaving.signal);
  leaving.abort();
  assert.deepEqual(await dashboard.chat('base', [user('other'), ...messages]), newest);
  assert.notEqual((await dashboard.chat('base', [user('other')])).text, newest.text);

  for (const [param, bad] of [
    ['model', { messages, model: 'best' }],
    ['messages', {}],
    ['messages', { messages: [] }],
    ['messages', { messages: [null] }],
    ['messages', { messages: [{ role: 'user', content: 1 }] }],
    ['messages', { messages: [{ role: 'robot', content: '' }, ...messages] }],
    ['messages', { messages: [...messages, { role: 'assistant', content: '' }] }],
  ] as const) {
    const { status, body } = await dashboard.ask('/chat', bad);
    assert.deepEqual([status, body.error?.param], [400, param], JSON.stringify(bad));
  }
});
