import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteRestored, textModel } from '@murmuration/peer';
import { found, watchRun } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { createPage } from '../src/index.ts';
import { metricsText } from '../src/metrics.ts';
import type { PageInit } from '../src/page.ts';
import type { Update } from '../src/updates.ts';

const name = 'our "own" <img src=x onerror=alert(1)>';

async function open(t: TestContext, init: Partial<PageInit> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-page-'));
  await found({ directory, name, model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }) });
  const page = await createPage({ directory, port: 0, ...init });
  t.after(async () => {
    await page.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const { origin, hash } = new URL(page.address);
  const headers = { authorization: `Bearer ${hash.slice(1)}` };
  return { directory, page, origin, headers };
}

/** The first update of a stream. */
async function firstUpdate(origin: string, headers: Record<string, string> = {}): Promise<Update> {
  const leave = new AbortController();
  const answer = await fetch(`${origin}/updates`, { headers, signal: leave.signal });
  assert.equal(answer.status, 200);
  let text = '';
  for await (const part of answer.body as unknown as AsyncIterable<Uint8Array>) {
    text += Buffer.from(part).toString();
    if (text.includes('\n\n')) break;
  }
  leave.abort();
  return JSON.parse(text.slice('data: '.length, text.indexOf('\n\n'))) as Update;
}

test('createPage tells everything to who has the key, and nothing to others', async (t) => {
  const { origin, headers, directory } = await open(t);
  const { picture, curves, sets } = await firstUpdate(origin, headers);
  assert.equal(picture?.run.name, name);
  assert.equal(picture?.store, directory);
  assert.deepEqual(picture?.findings, [{ kind: 'stopped', weight: 'bad' }]);
  assert.deepEqual([curves, sets], [{ rounds: [], heldOut: [] }, []]);
  for (const authorization of ['', 'Bearer another']) {
    const refused = await fetch(`${origin}/updates`, { headers: { authorization } });
    assert.equal(refused.status, 401);
    assert.match(await refused.text(), /open the full URL that `murmur page` prints/);
  }
  const foreign = { ...headers, origin: 'https://example.org' };
  assert.equal((await fetch(`${origin}/updates`, { headers: foreign })).status, 403);
});

test('createPage tells its numbers to Prometheus, whatever the run is called', async (t) => {
  const { origin, headers } = await open(t);
  assert.equal((await fetch(`${origin}/metrics`)).status, 401);
  const text = await (await fetch(`${origin}/metrics`, { headers })).text();
  const sample = /^[a-z_]+\{[a-z]+="([^"\\\n]|\\.)*"(,[a-z]+="([^"\\\n]|\\.)*")*\} -?[\d.e+-]+$/;
  const lines = text.trimEnd().split('\n');
  for (const line of lines) assert.match(line, line.startsWith('#') ? /^# (HELP|TYPE) murmur_/ : sample);
  assert.ok(lines.some((line) => line.startsWith('murmur_running{') && line.endsWith(' 0')));
  assert.ok(lines.some((line) => /^murmur_finding\{.*kind="stopped"/.test(line)));
});

test('metricsText has no control character but the ends of its lines', async (t) => {
  const { directory } = await open(t);
  const watch = await watchRun(directory);
  t.after(() => watch.close());
  const picture = watch.look();
  const text = metricsText({ ...picture, run: { ...picture.run, name: 'a\u001b[2J\r\u009bb' } });
  assert.match(text, /a\ufffd\[2J\ufffd\ufffdb/);
  assert.doesNotMatch(text.replaceAll('\n', ''), /\p{Cc}/u);
});

test('createPage gives its files to anybody, and lets them run nothing else', async (t) => {
  const { origin } = await open(t);
  for (const [path, type] of [
    ['/', 'text/html'],
    ['/page.js', 'text/javascript'],
    ['/page.css', 'text/css'],
    ['/icon.svg', 'image/svg+xml'],
  ] as const) {
    const answer = await fetch(origin + path);
    assert.ok(answer.headers.get('content-type')?.startsWith(type), path);
    assert.match(
      answer.headers.get('content-security-policy') ?? '',
      /default-src 'none'; script-src 'self';/,
    );
    await answer.arrayBuffer();
  }
  assert.equal((await fetch(`${origin}/other`)).status, 401);
});

test('createPage does what it is told to offer, and says why something failed', async (t) => {
  const asked: unknown[] = [];
  const { origin, headers } = await open(t, {
    actions: {
      does: {
        greet: async (fields) => {
          asked.push(fields);
          return { greeting: 'hello' };
        },
        fail: async () => {
          throw new Error('the disk is full');
        },
      },
    },
  });
  const act = (action: string, how = headers) =>
    fetch(`${origin}/do/${action}`, { method: 'POST', headers: how, body: '{"to":"all"}' });
  assert.deepEqual(await (await act('greet')).json(), { greeting: 'hello' });
  assert.deepEqual(asked, [{ to: 'all' }]);
  const failed = await act('fail');
  assert.deepEqual([failed.status, /the disk is full/.test(await failed.text())], [409, true]);
  assert.equal((await act('toString')).status, 404);
  assert.equal((await act('greet', { authorization: '' })).status, 401);
  assert.equal(asked.length, 1);
});

test('createPage takes the next free port where its usual one is taken', async (t) => {
  const { origin } = await open(t);
  const usualPort = Number(new URL(origin).port);
  const beside = await open(t, { port: undefined, usualPort });
  const port = Number(new URL(beside.origin).port);
  assert.ok(port > usualPort && port < usualPort + 20, `${port} after ${usualPort}`);
});

test('createPage for everybody needs no key and tells nothing of its machine', async (t) => {
  const actions = { does: { greet: async () => ({}) } };
  const { page, origin, directory } = await open(t, { isPublic: true, actions });
  assert.ok(page.address.endsWith('/'));
  const update = await firstUpdate(origin);
  assert.equal(update.picture?.run.name, name);
  assert.ok(!JSON.stringify(update).includes(directory));
  assert.deepEqual(Object.keys(update).sort(), ['curves', 'picture']);
  assert.deepEqual(Object.keys(update.picture ?? {}).sort(), [
    'deltas',
    'does',
    'findings',
    'isRunning',
    'peers',
    'profile',
    'round',
    'run',
    'timeMs',
    'warnings',
  ]);
  assert.equal((await fetch(`${origin}/do/greet`, { method: 'POST', body: '{}' })).status, 404);
});

test('createPage for everybody does not show what a peer measures on data that it protects', async (t) => {
  const own = await open(t);
  const curvesOf = async (isPublic: boolean): Promise<readonly unknown[] | undefined> => {
    const page = await createPage({ directory: own.directory, port: 0, isPublic });
    t.after(() => page.close());
    const { origin, hash } = new URL(page.address);
    const update = await firstUpdate(origin, { authorization: `Bearer ${hash.slice(1)}` });
    return update.curves?.heldOut;
  };
  const store = openStore({ directory: own.directory });
  for (const name of ['held-out', 'held-out-sample'])
    store.putMetric({ height: 1, name, value: 2.5, timeMs: 1 });
  const measured = [{ round: 1, loss: 2.5 }];
  assert.deepEqual(await curvesOf(true), measured);
  noteRestored(own.directory);
  assert.deepEqual(await curvesOf(true), measured, 'a restore alone protects nothing');
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify({ privacy })));
  assert.deepEqual(await curvesOf(true), []);
  mkdirSync(join(own.directory, 'engine', 'privacy', '0'.repeat(32)), { recursive: true });
  store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify({ privacy: null })));
  store.close();
  assert.deepEqual(await curvesOf(true), [], 'nor after --privacy none');
  assert.deepEqual(await curvesOf(false), measured);
});

test('createPage for everybody has no warning about the data of its peer, nor about a protected loss', async (t) => {
  const { directory } = await open(t);
  const shown = async (isPublic: boolean) => {
    const page = await createPage({ directory, port: 0, isPublic });
    t.after(() => page.close());
    const { origin, hash } = new URL(page.address);
    const { picture } = await firstUpdate(origin, { authorization: `Bearer ${hash.slice(1)}` });
    return [picture?.data?.conversations, picture?.warnings.map(({ kind }) => kind)];
  };
  const store = openStore({ directory });
  t.after(() => store.close());
  const put = (key: string, value: unknown) => store.putSetting(key, Buffer.from(JSON.stringify(value)));
  put('data-read', {
    files: 1,
    bytes: 900,
    tokens: 300,
    conversations: 9,
    tooLong: 2,
    samples: 7,
    fromStep: 0,
  });
  for (const height of [1, 2, 3, 4]) {
    store.putMetric({ height, name: 'held-out', value: height, timeMs: 1 });
    store.putMetric({ height, name: 'held-out-sample', value: 1, timeMs: 1 });
  }
  assert.deepEqual(await shown(true), [undefined, ['loss-rising']]);
  put('peer-config', { privacy: { epsilon: 8, delta: 1e-6, unit: 'document' } });
  assert.deepEqual(await shown(true), [undefined, []]);
  assert.deepEqual(await shown(false), [9, ['long-conversations', 'loss-rising']]);
});
