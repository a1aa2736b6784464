import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  composeCommand,
  defaultCommand,
  entrypoint,
  healthCheck,
  instructions,
} from '../../../test/container-steps.ts';
import { exitOf, isKind, lineOf, murmur } from './murmur-process.ts';

const bounded = { timeout: 120_000 };

describe('the commands of the container files', { skip: process.platform !== 'linux' && 'for Linux' }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-container-'));
  const [bin, data, texts] = ['bin', 'data', 'texts'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  const env = { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}` };
  const run = (words: readonly string[]) =>
    spawnSync(words[0] as string, words.slice(1), { cwd: data, env, encoding: 'utf8' });
  /** As in the file, but for this machine only. */
  const start = (command: readonly string[], values: Readonly<Record<string, string>> = {}) => {
    const here = { 4150: '/ip4/127.0.0.1/tcp/0', '0.0.0.0:7645': '127.0.0.1:0', '/texts': texts, ...values };
    const words = command.map((word) => (here as Record<string, string>)[word] ?? word);
    const options = ['--no-mdns', '--on-battery', '--json'];
    return spawn(entrypoint[0] as string, [...entrypoint.slice(1), ...words, ...options], { cwd: data, env });
  };

  before(() => {
    for (const folder of [bin, data, texts]) mkdirSync(folder);
    symlinkSync(murmur, join(bin, 'murmur'));
    writeFileSync(
      join(texts, 'text.txt'),
      Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'),
    );
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('join a run, tell whether the peer is well, and end cleanly on SIGTERM', bounded, async () => {
    const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2', '--batch', '2'];
    const init = run([...entrypoint, 'init', '--rounds', '100000', '--json', ...sizes]);
    assert.equal(init.status, 0, init.stderr);
    const { link } = JSON.parse(init.stdout) as { link: string };
    assert.equal(run(healthCheck).status, 1);

    const linkWord = composeCommand.find((word) => word.startsWith('${LINK')) as string;
    for (const [command, values] of [
      [composeCommand, { [linkWord]: link }],
      [defaultCommand, {}],
    ] as const) {
      const peer = start(command, values);
      const exit = exitOf(peer);
      await lineOf(peer, isKind('certified'));
      // Some seconds pass before a peer says for the first time how it is.
      while (run(healthCheck).status !== 0) await sleep(500);
      peer.kill('SIGTERM');
      const { code, stderr } = await exit;
      assert.equal(code, 0, stderr);
    }
  });

  test('run as a user without rights, whose folder is a volume', () => {
    const lastOf = (kind: string): string | undefined =>
      instructions.findLast(({ word }) => word === kind)?.rest;
    assert.equal(lastOf('USER'), '1000:1000');
    assert.equal(lastOf('VOLUME'), lastOf('WORKDIR'));
    const budget = `MURMUR_PRIVACY_LEDGER=${lastOf('VOLUME')}/privacy`;
    assert.ok(instructions.some(({ word, rest }) => word === 'ENV' && rest === budget));
    assert.equal(lastOf('STOPSIGNAL'), 'SIGTERM');
  });
});
