/** Who may use the home screen's routes, and with which fields. No peer starts here. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { createPage } from '@murmuration/page';
import { textModel } from '@murmuration/peer';
import { found } from '@murmuration/run';
import { murmur as entryFile } from '../../packages/cli/test/murmur-process.ts';
import { homeFields } from '../../packages/page/src/home/requests.ts';
import { until } from '../until.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-guards-'));
const optionsOf = (user: string) => {
  const home = join(folder, user);
  mkdirSync(home, { recursive: true });
  return { cwd: home, env: { ...process.env, HOME: home, XDG_STATE_HOME: home, LOCALAPPDATA: home } };
};
const murmur = (user: string, ...words: string[]) =>
  promisify(execFile)(process.execPath, [entryFile, ...words], optionsOf(user));
const server = spawn(process.execPath, [entryFile, 'page', '--listen', '0'], optionsOf('user'));
const outside = join(folder, 'user/murmuration/outside');
let address: URL;

async function send(path: string, body?: object, headers = {}, to = address) {
  const sent = request(new URL(path, to), {
    method: body ? 'POST' : 'GET',
    headers: { authorization: `Bearer ${to.hash.slice(1)}`, ...headers },
  });
  const [response] = await once(sent.end(body && JSON.stringify(body)), 'response');
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

before(async () => {
  address = new URL(String(await once(server.stdout, 'data')));
  await found({
    directory: outside,
    name: 'outside',
    model: textModel({ context: 8, width: 8, layers: 1, heads: 1 }),
  });
});
after(() => {
  server.kill();
  rmSync(folder, { recursive: true, force: true });
});

for (const [guard, headers, status] of [
  ['no key', { authorization: '' }, 401],
  ['another key', { authorization: 'Bearer guess' }, 401],
  ['another Host', { host: 'rebound.example' }, 403],
  ['another Origin', { origin: 'https://other.example' }, 403],
  ['the Origin of another local port', { origin: 'http://127.0.0.1:1' }, 403],
  ['the Origin of a local file', { origin: 'null' }, 403],
] as const)
  test(`every route refuses ${guard}`, async () => {
    for (const path of [
      ...Object.keys(homeFields).map((name) => `/home/${name}`),
      '/ticket/',
      '/do/export',
      '/chat',
    ])
      assert.equal((await send(path, {}, headers)).status, status, path);
    assert.equal((await send('/updates', undefined, headers)).status, status);
  });

test('the owner lists folders, but not by GET, and not in a frame', async () => {
  assert.match((await send('/home/folder', { path: folder, filter: 'US' })).body, /"name":"user"/);
  assert.match(
    (await send('/home/folder', { path: join(folder, 'gone'), filter: '' })).body,
    /"code":"folder"/,
  );
  assert.equal((await send('/home/quit')).status, 405);
  assert.match((await send('/')).headers['content-security-policy'], /frame-ancestors 'none'/);
});

test('a field beyond the fixed list is refused', async () => {
  const form = { model: 'model', data: [folder], exclude: [], choice: 'style' };
  for (const field of ['trainer', 'launch', 'directory', 'include', 'privacy', 'listen']) {
    const { status, body } = await send('/home/review', { ...form, [field]: 'true' });
    assert.deepEqual([status, body.includes(field)], [400, true]);
  }
  for (const name of Object.keys(homeFields))
    assert.match((await send(`/home/${name}`, { trainer: 'true' })).body, /invalid_value/);
  assert.equal((await send('/home/review', { ...form, data: ['--trainer'] })).status, 400);
  assert.equal((await send('/home/constructor', {})).status, 404);
});

test('nothing starts without a review', async () => {
  assert.match((await send('/home/confirm', { review: 'guess' })).body, /review the files again/);
  assert.equal((await send('/home/runs', {})).body, '[]');
});

test('the id of a run is no path', async () => {
  for (const run of ['../outside', outside]) {
    for (const name of ['start', 'delete', 'form'])
      assert.match((await send(`/home/${name}`, { run })).body, /There is no run/);
    assert.match((await send(`/do/invite?run=${run}`, {})).body, /There is no run/);
  }
  assert.ok(readdirSync(outside).includes('key'));
});

test('a ticket gives the key once', async () => {
  const { path } = JSON.parse((await send('/ticket/', {})).body);
  const enter = async () => (await send(path, undefined, { authorization: '' })).headers.location;
  assert.deepEqual([await enter(), await enter()], [`/${address.hash}`, '/']);
});

test('no dashboard has these routes', async (t) => {
  for (const isPublic of [true, false]) {
    const page = await createPage({ directory: outside, port: 0, isPublic, actions: { does: {} } });
    t.after(() => page.close());
    assert.equal(
      (await send('/home/folder', { path: folder, filter: '' }, {}, new URL(page.address))).status,
      404,
    );
  }
});

test('the home screen listens on loopback only', async () => {
  assert.equal(address.hostname, '127.0.0.1');
  for (const more of [[], ['--detach', '--no-open']])
    await assert.rejects(murmur('other', 'page', '--listen', '0.0.0.0:0', ...more), {
      code: 1,
      stderr: /loopback only/,
    });
});

test('a named data directory without a run is an error', () =>
  assert.rejects(murmur('other', 'page', '--store', 'new'), { code: 1, stderr: /not a data directory/ }));

test('other users cannot read the key or the runs', { skip: process.platform !== 'linux' }, () => {
  for (const name of ['home', 'runs'])
    assert.equal(statSync(join(folder, 'user/murmuration', name)).mode & 0o077, 0);
});

test('simultaneous launches share one home screen, whose key ends with it', async () => {
  const exited = once(server, 'exit');
  await send('/home/quit', {});
  assert.deepEqual(await exited, [0, null]);
  const pids = mkdtempSync(join(folder, 'pids-'));
  const { cwd, env } = optionsOf('user');
  const preload = `--import ${import.meta.resolve('./note-pid.ts')}`;
  const options = { cwd, env: { ...env, PIDS: pids, NODE_OPTIONS: preload } };
  const words = [entryFile, 'page', '--detach', '--no-open', '--listen', '0'];
  const launches = await Promise.all([1, 2].map(() => promisify(execFile)(process.execPath, words, options)));
  // The slower server would otherwise find the lock free after Quit, and stay.
  await until('one server is left', () => readdirSync(pids).length === 1);
  const [first, second] = launches.map(({ stdout }) => new URL(stdout));
  await send('/home/quit', {}, {}, first);
  await until('no server is left', () => readdirSync(pids).length === 0);
  assert.equal(first.href, second.href);
  assert.notEqual(first.hash, address.hash);
});
