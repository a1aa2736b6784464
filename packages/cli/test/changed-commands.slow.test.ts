/** Commands that do something else than in 0.1.0, where a script would not notice: each warns on stderr. */

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { makeArrayFolder } from '@murmuration/trainer';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-changed-'));
const [store, text] = [join(directory, 'peer'), join(directory, 'text.txt')];

before(async () => {
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  const { code, stderr } = await runMurmur(
    'init',
    '--store',
    store,
    '--width',
    '16',
    '--layers',
    '1',
    '--context',
    '32',
  );
  assert.equal(code, 0, stderr);
});
after(() => rmSync(directory, { recursive: true, force: true }));

/** What a start prints on stderr until the peer has opened. `lineOf` fails on any output that is not JSON. */
async function warningsOf(...options: string[]): Promise<string> {
  const loopback = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
  const child = startMurmur(['start', '--store', store, '--data', text, ...loopback, ...options]);
  const exit = exitOf(child);
  await lineOf(child, isKind('opened')).finally(() => child.kill('SIGINT'));
  return (await exit).stderr.replace(/^stopping.*\n/m, '');
}

test('start --data warns of a remembered --observer, unless the command line chooses', async () => {
  assert.equal(await warningsOf('--observer'), '');
  assert.match(await warningsOf(), /^Warning: this peer does not train on --data.*--no-observer[^\n]*\n$/);
  const chosen = await runMurmur('start', '--store', store, '--data', `${text}.missing`, '--no-observer');
  assert.match(chosen.stderr, /text\.txt\.missing/);
  assert.doesNotMatch(chosen.stderr, /Warning/);
});

test('leave --yes warns that the key stays, unless --delete', async () => {
  const left = await runMurmur('leave', '--store', store, '--yes', '--now');
  assert.equal(left.code, 0, left.stderr);
  assert.match(left.stderr, /^Warning: the peer's key remains in .*--delete[^\n]*\n$/);
  mkdirSync(join(store, 'parts'));
  const arrays = makeArrayFolder(join(store, 'engine/trainer'), 1);
  const deleted = await runMurmur('leave', '--store', store, '--yes', '--now', '--delete');
  assert.equal(existsSync(arrays), false, 'what a killed trainer left in shared memory');
  assert.deepEqual([deleted.code, deleted.stderr, existsSync(store)], [0, '', false]);
});
