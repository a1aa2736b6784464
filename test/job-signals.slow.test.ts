import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { descendantsOf } from './descendants.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { torchPython } from './torch-python.ts';
import { until } from './until.ts';

const skip = torchPython.skip || (process.platform !== 'linux' && 'it finds processes in /proc');
const batch = 2;
/** Less than the minute after which the trainer first saves by itself. */
const saveMs = 30_000;

test("the PyTorch trainer's state survives SIGUSR1, an amendment (R606) and the end of a job", {
  skip,
  timeout: 400_000,
}, async (t) => {
  const folder = temporaryFolder(t);
  const [store, text, launch] = [join(folder, 'peer'), join(folder, 'text.txt'), join(folder, 'launch.sh')];
  writeFileSync(
    text,
    Array.from({ length: 600 }, (_, line) => `Line ${line} follows ${line - 1}.`).join('\n'),
  );
  // Without `exec`, as people write it: the script dies first.
  writeFileSync(
    launch,
    `#!/bin/sh\n${torchPython.torchrun} --standalone --local-addr 127.0.0.1 "$@"\nexit\n`,
    { mode: 0o700 },
  );
  const shape = ['--width', '16', '--layers', '1', '--heads', '2', '--context', '16', '--batch', `${batch}`];
  const created = await runMurmur('init', '--store', store, ...shape, '--rounds', '100000');
  assert.equal(created.code, 0, created.stderr);
  const peer = startMurmur([
    ...['start', '--store', store, '--data', text, '--json', '--threads', '1', '--daily-writes', '1MB'],
    ...[
      '--listen',
      '/ip4/127.0.0.1/tcp/0',
      '--no-mdns',
      '--trainer',
      'torch --device cpu',
      '--launch',
      launch,
    ],
  ]);
  t.after(() => peer.kill('SIGKILL'));
  const exit = exitOf(peer);
  let printed = '';
  peer.stdout?.on('data', (text: Buffer) => {
    printed += text;
  });
  const signalAll = (signal: NodeJS.Signals): void => {
    for (const pid of [peer.pid as number, ...descendantsOf(peer.pid as number)]) process.kill(pid, signal);
  };
  const trained = (): Promise<unknown> =>
    lineOf(peer, (line) => line.kind === 'certified' && line.own === true);
  const engine = join(store, 'engine');
  const optimizer = join(engine, 'trainer', 'optimizer');
  const saved = (): { steps: number; position: number } =>
    existsSync(optimizer) ? JSON.parse(readFileSync(optimizer, 'latin1').slice(0, 512)) : { steps: 0 };
  const checkpointMs = (): number =>
    Math.max(
      0,
      ...readdirSync(engine)
        .filter((name) => name.startsWith('checkpoint'))
        .map((name) => statSync(join(engine, name), { throwIfNoEntry: false })?.mtimeMs ?? 0),
    );

  await trained();
  for (const signal of [() => peer.kill('SIGUSR1'), () => signalAll('SIGUSR1')]) {
    const [{ steps }, beforeMs] = [saved(), checkpointMs()];
    signal();
    await until('both have saved', () => saved().steps > steps && checkpointMs() > beforeMs, saveMs);
    await trained();
  }

  const reopened = lineOf(peer, isKind('opened')).then(trained);
  const amended = await runMurmur('amend', '--store', store, '--learning-rate', '0.001', '--yes');
  assert.equal(amended.code, 0, amended.stderr);
  await reopened;
  const { steps } = saved();
  assert.doesNotMatch(printed, /trainer-stopped/);
  signalAll('SIGTERM');
  const { code, stderr } = await exit;
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, /Debugger/);
  const { windows } = JSON.parse(readFileSync(join(engine, 'trainer', 'position'), 'utf8'));
  assert.ok(saved().steps > steps);
  assert.equal(saved().steps * batch, windows, 'the optimizer has seen every batch');
});
