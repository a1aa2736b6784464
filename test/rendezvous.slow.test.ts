import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { runAt } from '../packages/network/test/addresses/namespace.ts';
import { dhtNode, Homes, whyNoHomes } from './harness/homes/homes.ts';
import { Processes } from './harness/namespaces.ts';
import { temporaryFolder } from './temporary-folder.ts';

const skip = whyNoHomes();
const scripts = join(import.meta.dirname, '../packages/network/test/rendezvous');

test('punches through a symmetric NAT take turns, and waiting is no failure', { skip }, async (t) => {
  const [homes, processes] = [new Homes(temporaryFolder(t)), new Processes()];
  t.after(() => Promise.all([processes.end(), homes.end()]));
  await homes.start();
  const script = [process.execPath, '--conditions=murmuration-source', join(scripts, 'behind-nat.ts')];
  await processes.serve(await homes.home(), 4_000, [...script, 'listen', dhtNode, '4000']);
  const [program, ...words] = [...(await homes.home('random')).prefix, ...script, 'dial', dhtNode];
  const { stdout } = await promisify(execFile)(program, words);
  t.diagnostic(stdout);
  const { obstacles, dials, punches } = JSON.parse(stdout);
  assert.ok(!obstacles.includes('symmetric-nat'));
  assert.ok(punches >= 2 && dials <= 2 * punches);
});

test('rendezvous gets new sockets after a failed bind, and when the old ones are mute', { skip }, () => {
  assert.deepEqual(runAt(['127.0.0.2'], join(scripts, 'lost-socket.ts')), {
    seen: ['dht-unreachable', 'nobody-online', 'dht-unreachable', 'nobody-online'],
  });
});
