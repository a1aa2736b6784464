import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { createPeer, textModel } from '@murmuration/peer';
import { startMockHub } from '../../../../test/mock-hub.ts';
import { writeTinyChatModel } from '../../../../test/tiny-chat-model.ts';
import { askWithoutClosing } from '../../../../test/unclosed-chat.ts';
import { type ChatOptions, found, openChat } from '../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-open-chat-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const model = join(folder, 'tiny');
await writeTinyChatModel(model, 'wren swift heron crane robin finch oak elm ash birch cedar maple');
const greedy = { temperature: 0, threads: 1 };

async function open(t: TestContext, options: ChatOptions = { model }) {
  const chat = await openChat({ ...greedy, ...options });
  t.after(() => chat.close());
  return chat;
}

test('openChat gives the same answers in turn, overlapping and streamed', async (t) => {
  const chat = await open(t);
  const answers = [await chat.ask('wren'), await chat.ask('oak')];
  chat.reset();
  assert.deepEqual(await Promise.all([chat.ask('wren'), chat.ask('oak')]), answers);
  chat.reset();
  const pieces = await Array.fromAsync(chat.stream('wren'));
  assert.ok(pieces.length > 2);
  assert.deepEqual([pieces.join(''), await chat.ask('oak')], answers);
});

test('openChat continues after a stream that is left, aborted or forgotten', async (t) => {
  const chat = await open(t);
  const whole = await Array.fromAsync(chat.stream('wren'));
  chat.reset();
  let generated = 0;
  for await (const _ of chat.stream('wren', { onEvent: () => generated++ })) break;
  chat.reset();
  const stopping = new AbortController();
  await assert.rejects(
    async () => {
      for await (const _ of chat.stream('wren', { signal: stopping.signal })) stopping.abort();
    },
    { name: 'AbortError' },
  );
  await chat.stream('oak')[Symbol.asyncIterator]().next();
  chat.reset();
  assert.equal(await chat.ask('wren'), whole.join(''));
  assert.ok(generated < whole.length);
});

test('openChat rejects unfinished and later questions when it is closed', async (t) => {
  const chat = await open(t);
  await assert.rejects(chat.ask('wren', { onEvent: () => void chat.close() }), { code: 'closed' });
  await assert.rejects(chat.ask('wren'), { code: 'closed' });
  await assert.rejects(Array.fromAsync(chat.stream('wren')), { code: 'closed' });
});

test('openChat refuses bad input, and stays usable', async (t) => {
  for (const options of [{}, { model, threads: 0 }])
    await assert.rejects(openChat(options), { code: 'bad-option' });
  const stopping = new AbortController();
  const opening = openChat({ model, signal: stopping.signal });
  stopping.abort();
  await assert.rejects(opening, { name: 'AbortError' });
  const chat = await open(t);
  for (const question of [' ', undefined]) await assert.rejects(chat.ask(question), { code: 'bad-option' });
  await assert.rejects(chat.ask('wren', { part: 'birds' }), { code: 'bad-option' });
  await assert.rejects(chat.ask('wren '.repeat(99)), { code: 'too-long' });
  assert.notEqual(await chat.ask('wren'), '');
});

test('openChat downloads a model by its name, with progress and a signal', async (t) => {
  const files = new Map(readdirSync(model).map((name) => [name, readFileSync(join(model, name))]));
  const { endpoint } = await startMockHub(t, { 'our/tiny': { files } });
  Object.assign(process.env, {
    HF_ENDPOINT: endpoint,
    HF_HOME: folder,
    HF_HUB_CACHE: join(folder, 'hub'),
    HF_HUB_OFFLINE: '0',
  });
  const stopping = new AbortController();
  await assert.rejects(
    openChat({ model: 'our/tiny', signal: stopping.signal, onProgress: () => stopping.abort() }),
    { name: 'AbortError' },
  );
  const kinds = new Set<string>();
  const chat = await open(t, { model: 'our/tiny', onProgress: ({ kind }) => kinds.add(kind) });
  assert.deepEqual([chat.model.name, ...kinds], ['tiny', 'download']);
});

test('openChat answers with the final round once the peer has finished, and needs no close', async (t) => {
  const [directory, text] = [join(folder, 'run'), join(folder, 'text.txt')];
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const small = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await found({ directory, name: 'ours', model: small, batch: 2, steps: 2, rounds: 3 });
  const early = await open(t, { directory });
  const peer = await createPeer({
    config: { directory, data: [text], listen: ['/ip4/127.0.0.1/tcp/0'], mdns: false, threads: 1 },
  });
  t.after(() => peer.stop());
  await peer.finished;
  const late = await open(t, { directory });
  const answer = await late.ask('line');
  assert.deepEqual([await early.ask('line'), early.model.round, late.model.round], [answer, 3, 3]);
  assert.equal((await askWithoutClosing({ ...greedy, directory }, 'line')).answer, answer);
});
