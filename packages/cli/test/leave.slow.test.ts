import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { virtualTest } from '../../../test/virtual-test.ts';
import { isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

describe('murmur leave', () => {
  let directory = '';
  let text = '';
  const tinyRun = [
    ...['--rounds', '100000', '--steps', '2', '--batch', '2', '--context', '32'],
    ...['--width', '32', '--layers', '1', '--heads', '2', '--grace', '1', '--view-timeout', '2'],
  ];
  const loopback = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
  const folder = (name: string): string => join(directory, name);
  const idOf = async (store: string): Promise<string> =>
    (JSON.parse((await runMurmur('id', '--store', store, '--json')).stdout) as { peer: string }).peer;

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-leave-'));
    text = folder('text.txt');
    writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  });
  after(() => {
    rmSync(directory, { recursive: true, force: true });
  });

  virtualTest('waits until the others have retired the member, and these go on without it', async () => {
    const [stays, leaves] = [folder('stays'), folder('leaves')];
    const founder = await idOf(leaves);
    const init = await runMurmur('init', '--store', stays, '--founder', founder, '--json', ...tinyRun);
    assert.equal(init.code, 0, init.stderr);
    const { link } = JSON.parse(init.stdout) as { link: string };
    const first = startMurmur(['start', '--store', stays, '--data', text, ...loopback]);
    const { addresses } = (await lineOf(first, isKind('listening'))) as { addresses: string[] };
    const peerLink = `${link}&peer=${addresses[0]}`;
    const second = startMurmur(['join', peerLink, '--store', leaves, '--data', text, ...loopback]);
    await lineOf(
      second,
      ({ kind, status }) => kind === 'status' && (status as { round: number; role: string }).round >= 2,
    );

    const retired = lineOf(first, isKind('retired'));
    const left = await runMurmur('leave', '--store', leaves, '--yes', '--wait', '60');
    assert.equal(left.code, 0, left.stderr);
    assert.match(left.stderr, /the run continues without/);
    const log = await runMurmur('log', '--store', leaves, '--json');
    assert.match(log.stdout, /^{"height":\d+,/);
    const verified = await runMurmur('verify', '--store', leaves);
    assert.equal(verified.code, 0, verified.stderr);
    const exported = await runMurmur('export', folder('model.onnx'), '--store', leaves);
    assert.equal(exported.code, 0, exported.stderr);
    const { peer, reason } = (await retired) as { peer: string; reason: string };
    assert.deepEqual([peer, reason], [founder, 'leave']);
    await lineOf(
      first,
      ({ kind, status: now }) => kind === 'status' && (now as { members: number }).members === 1,
    );
    await lineOf(first, isKind('certified'));

    const deleted = await runMurmur('leave', '--store', leaves, '--yes', '--delete', '--no-replay');
    assert.equal(deleted.code, 0, deleted.stderr);
    assert.match(deleted.stdout, /1 of 1 connected peers saved the request/);
    assert.ok(!existsSync(leaves));
  });

  virtualTest(
    'deletes nothing when nobody is there to retire the member, and at once with --now',
    async () => {
      const alone = folder('alone');
      const init = await runMurmur(
        'init',
        '--store',
        alone,
        '--founder',
        await idOf(folder('absent')),
        '--json',
        ...tinyRun,
      );
      assert.equal(init.code, 0, init.stderr);
      const peer = startMurmur(['start', '--store', alone, '--data', text, ...loopback]);
      await lineOf(
        peer,
        ({ kind, status }) => kind === 'status' && (status as { role: string }).role === 'member',
      );
      const late = await runMurmur('leave', '--store', alone, '--yes', '--wait', '8');
      assert.equal(late.code, 1);
      assert.match(late.stderr, /did not retire this peer within 8 s \(1 of 2 members connected\)/);
      const request = ['leave', '--store', alone, '--yes', '--delete', '--no-replay', '--wait', '1'];
      const undelivered = await runMurmur(...request);
      assert.equal(undelivered.code, 1);
      assert.match(undelivered.stderr, /not delivered: no other peer was reachable.*nothing was deleted/);
      assert.ok(existsSync(join(alone, 'key')));
      const now = await runMurmur('leave', '--store', alone, '--yes', '--now', '--delete', '--wait', '1');
      assert.match(now.stderr, /Warning: .*not delivered.*only a founder/);
      assert.equal(now.code, 0, now.stderr);
      assert.ok(!existsSync(alone));
    },
  );
});
