/** Release 0.9.0, built from git and installed with its own dependencies, trains with this version over sockets. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitOf, isKind, lineOf, murmur } from '../packages/cli/test/murmur-process.ts';
import { installRelease } from '../scripts/bench/install-release.ts';
import { temporaryFolder } from './temporary-folder.ts';

const tiny = '--width 16 --layers 1 --heads 1 --context 32 --rounds 8 --min-peers 2'.split(' ');

test('0.9.0 and this version train one model, whichever of them founds the run', {
  timeout: 1_800_000,
}, async (t) => {
  const folder = temporaryFolder(t);
  const released = installRelease(folder, '001c173b');
  function start(command: string, name: string, ...words: string[]) {
    const data = join(folder, `${name}.txt`);
    writeFileSync(data, Array.from({ length: 2_000 }, (_, at) => `${name} counts ${at * at}.\n\n`).join(''));
    const own = ['--store', join(folder, name), '--data', data, '--listen', '/ip4/127.0.0.1/tcp/0'];
    const child = spawn(
      process.execPath,
      [command, ...words, ...own, '--no-mdns', '--on-battery', '--json'],
      { signal: t.signal },
    );
    return { child, exit: exitOf(child) };
  }
  for (const [at, [founding, joining]] of [
    [released, murmur],
    [murmur, released],
  ].entries()) {
    const founder = start(founding, `founder-${at}`, 'train', ...tiny);
    const { link } = await lineOf(founder.child, isKind('link'));
    const friend = start(joining, `friend-${at}`, 'join', link);
    const roots = [];
    for (const { code, stdout, stderr } of await Promise.all([founder.exit, friend.exit])) {
      assert.equal(code, 0, stderr);
      const events = stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      assert.ok(
        events.some(({ kind, authors }) => kind === 'certified' && authors.length === 2),
        stdout,
      );
      roots.push(events.find(isKind('ended')).stateRoot);
    }
    assert.equal(roots[0], roots[1]);
  }
});
