import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { PeerStatus } from '@murmuration/peer';
import { stopHolder, stopPeer } from '@murmuration/run';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { exitOf, lineOf, murmur, runMurmur, startMurmur } from './murmur-process.ts';

const bounded = { timeout: 400_000 };
const isLinux = process.platform === 'linux';

const treeOf = (pid: number): number[] => [
  pid,
  ...readdirSync(`/proc/${pid}/task`)
    .flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').split(' '))
    .filter(Boolean)
    .flatMap((child) => treeOf(Number(child))),
];

const hasCheckpoint = (store: string): boolean =>
  [0, 1].some((slot) => existsSync(join(store, 'engine', `checkpoint-${slot}`)));

const withTorch = ['--trainer', 'torch', '--launch', `env OMP_NUM_THREADS=1 '${torchPython.path}'`];

/** A peer within its first round, which is too long to end. */
async function trainingPeer(t: TestContext, words: readonly string[]) {
  const folder = temporaryFolder(t);
  const [store, text] = [join(folder, 'peer'), join(folder, 'text.txt')];
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  const sizes = ['--context', '32', '--width', '64', '--layers', '2', '--heads', '2', '--steps', '10000'];
  const init = await runMurmur('init', '--store', store, '--batch', '2', ...sizes);
  assert.equal(init.code, 0, init.stderr);
  const alone = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--json'];
  const peer = startMurmur(['start', '--store', store, '--data', text, ...alone, ...words]);
  t.after(() => peer.kill('SIGKILL'));
  const exit = exitOf(peer);
  await lineOf(peer, ({ status }) => ((status as PeerStatus | undefined)?.step ?? 0) > 0);
  return { peer, exit, store };
}

/** Only the stop can write a checkpoint. */
async function stoppedPeer(t: TestContext, words: readonly string[] = []): Promise<string> {
  const { peer, exit, store } = await trainingPeer(t, words);
  assert.ok(!hasCheckpoint(store));
  for (const pid of treeOf(peer.pid as number)) process.kill(pid, 'SIGTERM');
  const { code, stderr } = await exit;
  assert.equal(code, 0, stderr);
  assert.ok(hasCheckpoint(store));
  return store;
}

for (const stop of [stopPeer, stopHolder])
  test(`${stop.name} leaves a checkpoint`, bounded, async (t) => {
    const { exit, store } = await trainingPeer(t, []);
    await stop(store);
    assert.ok(hasCheckpoint(store));
    const { code, stderr } = await exit;
    assert.equal(code, 0, stderr);
    assert.equal(/Ctrl-C/.test(stderr), stop === stopPeer && process.platform !== 'win32');
  });

test('SIGTERM to the peer, its engine and PyTorch leaves a checkpoint', {
  ...bounded,
  skip: torchPython.skip || !isLinux,
}, async (t) => {
  await stoppedPeer(t, withTorch);
});

test('a forced quit leaves no files of the trainer in shared memory', {
  ...bounded,
  skip: torchPython.skip || !isLinux,
}, async (t) => {
  const { peer, exit } = await trainingPeer(t, withTorch);
  const opened = treeOf(peer.pid as number).flatMap((pid) =>
    readdirSync(`/proc/${pid}/fd`).flatMap((descriptor) => {
      try {
        return readlinkSync(`/proc/${pid}/fd/${descriptor}`);
      } catch {
        return [];
      }
    }),
  );
  const file = opened.find((path) => path.endsWith('arrays/parameters'));
  assert.ok(file && existsSync(file));
  peer.kill('SIGINT');
  peer.kill('SIGTERM');
  assert.notEqual((await exit).code, 0);
  assert.ok(!existsSync(file));
});

/** Runs a command with a file system of 64 KiB at `folder`, in a mount namespace of its own. */
const withSmallDisk = (folder: string, ...command: string[]) =>
  spawnSync(
    'unshare',
    ['-rm', 'sh', '-c', 'mount -t tmpfs -o size=64k tmpfs "$0" && exec "$@"', folder, ...command],
    {
      encoding: 'utf8',
      timeout: 120_000,
    },
  );

function fillDisk(t: TestContext, store: string) {
  const disk = join(temporaryFolder(t), 'disk');
  mkdirSync(disk);
  if (withSmallDisk(disk, 'true').status !== 0) return t.skip('no mount namespaces here');
  for (const [command, name] of [
    ['backup', 'peer.murmur'],
    ['export', 'model.onnx'],
    ['export', 'model'],
    ['export', 'model.gguf'],
  ] as const) {
    const { status, stderr } = withSmallDisk(
      disk,
      process.execPath,
      murmur,
      command,
      join(disk, name),
      '--store',
      store,
      ...(command === 'export' ? ['--round', '0'] : []),
    );
    assert.equal(status, 1, stderr);
    assert.match(stderr, /no\s+space\s+left/);
    assert.ok(stderr.includes(disk) && !stderr.includes(store) && !stderr.includes('--store'), stderr);
  }
}

test('SIGTERM to the peer and its engine leaves a checkpoint', { ...bounded, skip: !isLinux }, async (t) => {
  const store = await stoppedPeer(t);
  await t.test('a backup or an export to a full disk does not blame the data directory', (t) =>
    fillDisk(t, store),
  );
});
