import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CommandReader, type Commands, readCommand, writeCommand } from '../../src/commands/commands.ts';

const bounded = { timeout: 60_000 };

const commands: Commands = {
  limits: { limits: { upBytesPerSecond: 1e6, hours: { from: 20, to: 7 } }, paused: true },
  ending: { rounds: 300, number: 1 },
  exclusions: [Uint8Array.of(251, 255), Uint8Array.of(1)],
  releases: [Uint8Array.of(2)],
};

/** The files that 0.5.0 writes and reads for those commands. */
const released: Readonly<Record<keyof Commands, string>> = {
  limits: '{"limits":{"upBytesPerSecond":1000000,"hours":{"from":20,"to":7}},"paused":true}',
  ending: '{"rounds":300,"number":1}',
  exclusions: '-_8\nAQ\n',
  releases: 'Ag\n',
};

const names = Object.keys(commands) as (keyof Commands)[];

function createDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-commands-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function polled(reader: CommandReader): Partial<Commands> {
  const handled: Partial<Commands> = {};
  reader.poll({
    limits: (limits) => Object.assign(handled, { limits }),
    ending: (ending) => Object.assign(handled, { ending }),
    exclusions: (exclusions) => Object.assign(handled, { exclusions }),
    releases: (releases) => Object.assign(handled, { releases }),
  });
  return handled;
}

const startWriter = (directory: string, id: number, count: number) =>
  spawn(
    process.execPath,
    [
      '--conditions=murmuration-source',
      join(import.meta.dirname, 'command-writer.ts'),
      directory,
      `${id}`,
      `${count}`,
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );

test('writeCommand writes the files that a running 0.5.0 polls, for their owner only', (t) => {
  const directory = createDirectory(t);
  for (const name of names) {
    writeCommand(directory, name, commands[name]);
    assert.equal(readFileSync(join(directory, name), 'utf8'), released[name]);
    if (process.platform !== 'win32') assert.equal(statSync(join(directory, name)).mode & 0o777, 0o600);
  }
});

test('CommandReader handles the pending commands of 0.5.0 once, changes once, and all again after a restart', (t) => {
  const directory = createDirectory(t);
  const reader = new CommandReader(directory);
  assert.deepEqual(polled(reader), {});
  for (const name of names) writeFileSync(join(directory, name), released[name]);
  assert.deepEqual(polled(reader), commands);
  assert.deepEqual(polled(reader), {});
  const ending = writeCommand(directory, 'ending', { rounds: 400, number: 1 });
  assert.deepEqual(polled(reader), { ending });
  assert.deepEqual(polled(new CommandReader(directory)), { ...commands, ending });
});

test('CommandReader ignores a mistyped JSON file until it is corrected, but not damaged statements', (t) => {
  const directory = createDirectory(t);
  const reader = new CommandReader(directory);
  for (const text of ['{"paused":', '{"paused":1}', released.limits.padEnd(5_000)]) {
    writeFileSync(join(directory, 'limits'), text);
    assert.deepEqual(polled(reader), {});
  }
  writeFileSync(join(directory, 'limits'), `\ufeff${released.limits}\r\n`, 'utf16le');
  assert.deepEqual(polled(reader), { limits: commands.limits });
  writeFileSync(join(directory, 'exclusions'), '?\n');
  assert.throws(() => polled(reader), SyntaxError);
});

test('writeCommand loses no change of processes that write at once', bounded, async (t) => {
  const directory = createDirectory(t);
  const writers = [1, 2, 3].map((id) => startWriter(directory, id, 30));
  await Promise.all(writers.map(({ stdout }) => once(stdout, 'data')));
  for (const { stdin } of writers) stdin.end();
  await Promise.all(writers.map((writer) => once(writer, 'exit')));
  assert.equal(new Set(readCommand(directory, 'exclusions')?.map(String)).size, 90);
});

test('writeCommand works after a writer has died or failed under the lock', bounded, async (t) => {
  const directory = createDirectory(t);
  writeCommand(directory, 'exclusions', commands.exclusions);
  await once(startWriter(directory, 1, 0), 'exit');
  assert.throws(() => writeCommand(directory, 'ending', { rounds: 0, number: 0 }), { code: 'bad-settings' });
  assert.deepEqual(
    writeCommand(directory, 'exclusions', (stored = []) => stored),
    commands.exclusions,
  );
});
