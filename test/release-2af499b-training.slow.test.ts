/** The data directories of release 2af499b train on, by the commands of `releases/README.md`. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { pldEpsilonOf } from '@murmuration/privacy';
import { statusOf, verify } from '@murmuration/run';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { backupFile, privateRun, strangers, unpack } from './releases/2af499b/stores.ts';
import { virtualTest } from './virtual-test.ts';

const bounded = { timeout: 240_000 };

type Accepts = Parameters<typeof lineOf>[1];

async function jsonOf<T>(...args: string[]): Promise<T> {
  const { code, stdout, stderr } = await runMurmur(...args, '--json');
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as T;
}

const listening = (port: number): string[] => ['--listen', `/ip4/127.0.0.1/tcp/${port}`];

/** Runs peers until each has printed such an event. */
async function runUntil(t: TestContext, peers: readonly string[][], accepts: Accepts): Promise<void> {
  const children = peers.map((args) =>
    startMurmur(['start', ...args, '--no-mdns', '--threads', '1', '--json']),
  );
  const exits = children.map(exitOf);
  for (const child of children) t.after(() => child.kill('SIGKILL'));
  await Promise.all(children.map((child) => lineOf(child, accepts)));
  for (const child of children) child.kill('SIGINT');
  for (const { code, stderr } of await Promise.all(exits)) assert.equal(code, 0, stderr);
}

const ownWorkAfter =
  (round: number): Accepts =>
  (event) =>
    event.kind === 'certified' && event.own === true && Number(event.round) > round;

async function assertVerifiesBeyond(directory: string, round: number): Promise<void> {
  const { fault, height } = await verify({ directory, parameters: true });
  assert.equal(fault, undefined);
  assert.ok(height > round, `${height}`);
}

virtualTest('both founders of a run for strangers train on after `murmur recover`', async (t) => {
  const at = unpack(t, 'strangers-two');
  // Each data directory remembers the other's port.
  const peers = [
    ['--store', at('a'), '--data', at('data-a'), ...listening(4150)],
    ['--store', at('b'), '--data', at('data-b'), ...listening(4151)],
  ];
  await runUntil(t, peers, isKind('connected'));
  const recover = (...args: string[]): Promise<{ opening: string; isComplete: boolean }> =>
    jsonOf('recover', ...args, '--yes');
  const first = await recover('--store', at('a'));
  const second = await recover(first.opening, '--store', at('b'));
  const third = await recover(second.opening, '--store', at('b'), '--spare', at('drawer.key'));
  assert.ok(third.isComplete);
  await runUntil(t, peers, ownWorkAfter(strangers.round + 1));
  for (const name of ['a', 'b']) await assertVerifiesBeyond(at(name), strangers.round);
});

async function assertTrainsPrivately(
  t: TestContext,
  directory: string,
  data: string,
  ...more: string[]
): Promise<void> {
  const peer = ['--store', directory, '--data', data, '--field', 'text', ...listening(0), ...more];
  await runUntil(t, [peer], ownWorkAfter(privateRun.round + 1));
  await assertVerifiesBeyond(directory, privateRun.round);
  const { guarantee, spent = 0 } = (await statusOf(directory)).status?.status.privacy ?? {};
  assert.deepEqual(guarantee, { epsilon: 8, delta: 1e-6, unit: 'patient' });
  assert.ok(
    spent > pldEpsilonOf([privateRun.spent], 1e-6),
    `epsilon ${spent}: what the release spent must still count`,
  );
}

test('a peer with differential privacy trains on, from the budget that it had spent', bounded, async (t) => {
  const at = unpack(t, 'private');
  await assertTrainsPrivately(t, at('peer'), at('data'));
});

virtualTest('its backup trains on with a new privacy ledger, from the same budget', async (t) => {
  const at = unpack(t, 'private', 'new-ledger');
  await jsonOf('restore', backupFile, '--store', at('restored'));
  await assertTrainsPrivately(t, at('restored'), at('data'), '--fork');
});
