import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { virtualTest } from '../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

describe('murmur backup and restore', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-backup-'));
  const place = (name: string): string => join(directory, name);
  const loopback = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];

  before(async () => {
    writeFileSync(
      place('text'),
      Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'),
    );
    const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2'];
    const rounds = ['--rounds', '100000', '--batch', '2', '--steps', '2'];
    const init = await runMurmur('init', '--store', place('peer'), ...rounds, ...sizes);
    assert.equal(init.code, 0, init.stderr);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  virtualTest('a peer that trains alone goes on from a backup that was made while it ran', async () => {
    const peer = startMurmur(['start', '--store', place('peer'), '--data', place('text'), ...loopback]);
    const exit = exitOf(peer);
    await lineOf(peer, (line) => isKind('certified')(line) && (line.round as number) >= 10);
    const made = await runMurmur('backup', place('file'), '--store', place('peer'), '--json');
    assert.equal(made.code, 0, made.stderr);
    const { round } = JSON.parse(made.stdout) as { round: number };
    peer.kill('SIGTERM');
    await exit;

    const restored = await runMurmur('restore', place('file'), '--store', place('new'));
    assert.equal(restored.code, 0, restored.stderr);
    assert.match(restored.stdout, /This data directory is a copy.*\n- Stop the original first/);
    assert.match(restored.stdout, /If the original chose --privacy after the backup/);
    assert.match(restored.stdout, /It waits for another peer.*--fork/s);
    const copy = startMurmur(['start', '--store', place('new'), '--fork', ...loopback]);
    const end = exitOf(copy);
    const renewed = lineOf(copy, isKind('vote-key-renewed'));
    await lineOf(copy, (line) => isKind('certified')(line) && (line.round as number) > round + 5);
    assert.equal((await renewed).reason, 'restored');
    copy.kill('SIGTERM');
    assert.equal((await end).code, 0);
  });

  virtualTest('both say what is in the way, and what helps', async () => {
    const again = await runMurmur('backup', place('text'), '--store', place('peer'));
    assert.equal(again.code, 1);
    assert.match(again.stderr, /the file already exists\. Pass --replace to overwrite/);
    const replaced = await runMurmur('backup', place('text'), '--store', place('peer'), '--replace');
    assert.equal(replaced.code, 1);
    assert.match(replaced.stderr, /not a murmur backup\. The file is unchanged\. Choose another name/);
    const drawer = await runMurmur('backup', place('key'), '--store', place('peer'), '--key-only');
    assert.match(drawer.stdout, /the run's only member, so the key alone cannot restore the model/);
    const foreign = await runMurmur('restore', place('text'), '--store', place('nothing'));
    assert.equal(foreign.code, 1);
    assert.match(foreign.stderr, /is not a backup\. Pass a file written by `murmur backup`/);
    assert.ok(!existsSync(place('nothing')));
  });
});
