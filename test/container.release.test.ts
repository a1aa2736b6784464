import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { exitOf, isKind, lineOf } from '../packages/cli/test/murmur-process.ts';
import { outsideEnvironment } from '../scripts/install-package.ts';
import { buildIn, entrypoint, healthCheck } from './container-steps.ts';

const scratch = mkdtempSync(join(tmpdir(), 'murmuration-container-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

test('the Containerfile builds a murmur that trains as a user without rights', {
  skip: process.getuid?.() !== 0 && 'a builder of containers changes owners',
  timeout: 1_200_000,
}, async () => {
  chmodSync(scratch, 0o755);
  const { workdir, env } = buildIn(scratch, outsideEnvironment());
  const asUser = { cwd: workdir, env: { ...env, HOME: workdir, NODE_OPTIONS: '' }, uid: 1000, gid: 1000 };
  const run = (words: readonly string[]) =>
    spawnSync(words[0] as string, words.slice(1), { ...asUser, encoding: 'utf8' });
  const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2', '--batch', '2'];
  const init = run([...entrypoint, 'init', '--rounds', '100000', ...sizes]);
  assert.equal(init.status, 0, init.stderr);
  const text = join(scratch, 'text.txt');
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  const options = ['--data', text, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--on-battery', '--json'];
  const peer = spawn(entrypoint[0] as string, ['start', ...options], asUser);
  const exit = exitOf(peer);
  await lineOf(peer, isKind('certified'));
  assert.equal(run(healthCheck).status, 0);
  peer.kill('SIGTERM');
  const { code, stderr } = await exit;
  assert.equal(code, 0, stderr);
});
