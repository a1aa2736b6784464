import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const bounded = { timeout: 120_000 };

describe('the exit code of what runs until somebody stops it', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-exit-'));
  const store = join(directory, 'peer');
  const text = join(directory, 'text.txt');
  const loopback = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];

  before(async () => {
    writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
    const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2'];
    const init = await runMurmur(
      'init',
      '--store',
      store,
      '--rounds',
      '100000',
      '--batch',
      '2',
      '--steps',
      '2',
      ...sizes,
    );
    assert.equal(init.code, 0, init.stderr);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    test(`murmur start ends with 0 on ${signal}, and the next one goes on`, bounded, async () => {
      const peer = startMurmur(['start', '--store', store, '--data', text, ...loopback]);
      const exit = exitOf(peer);
      await lineOf(peer, isKind('certified'));
      peer.kill(signal);
      const { code, stderr } = await exit;
      assert.equal(code, 0, stderr);
    });

  test('murmur start keeps 128 + n when a second signal ends it', bounded, async () => {
    const peer = startMurmur(['start', '--store', store, ...loopback]);
    const exit = exitOf(peer);
    peer.stderr?.on('data', () => peer.kill('SIGTERM'));
    await lineOf(peer, isKind('certified'));
    peer.kill('SIGTERM');
    assert.equal((await exit).code, 143);
  });

  for (const [command, ...options] of [
    ['page', '--listen', '127.0.0.1:0', '--no-open'],
    ['serve', '--listen', '127.0.0.1:0'],
  ] as const)
    test(`murmur ${command} ends with 0`, bounded, async () => {
      const server = startMurmur([command, '--store', store, ...options]);
      const exit = exitOf(server);
      server.stdout?.once('data', () => server.kill('SIGTERM'));
      const { code, stderr } = await exit;
      assert.equal(code, 0, stderr);
    });
});
