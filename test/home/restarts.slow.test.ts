/** The home screen's restarts of a real peer, with short delays. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { hour } from '@murmuration/base';
import { stopPeer, train } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { ManagedRun } from '../../packages/page/src/home/managed-run.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';

async function withRun(t: TestContext, delaysMs: number[], work: (run: ManagedRun) => Promise<void>) {
  enterFolder(t);
  await writeTinyChatModel('model', 'boat sail', { width: 8, layers: 1 });
  const { peer } = await train({ ...peerOptions, model: 'model', role: 'observer' });
  await until('the peer runs', () => peer.status().phase === 'running');
  await peer.stop();
  const run = new ManagedRun(resolve('peer'), delaysMs);
  await work(run).finally(() => run.close());
}

const runs = (run: ManagedRun) => until('the peer runs', () => run.look().state === 'running');
const stops = (run: ManagedRun) => until('the peer has ended', () => run.look().state === 'stopped');

async function crash(run: ManagedRun) {
  await runs(run);
  const pid = processUsing(run.store) as number;
  process.kill(pid, 'SIGKILL');
  await until('the crash is noticed', () => run.look().problem?.code === 'crash');
}

test('restarts a crashed peer a bounded number of times, and anew after Start', (t) =>
  withRun(t, [500, 1_000], async (run) => {
    await run.start();
    for (const count of [1, 2]) {
      await crash(run);
      assert.deepEqual(run.look().restarts, { count, max: 2, isDue: true });
    }
    await crash(run);
    const { state, restarts } = run.look();
    assert.deepEqual([state, restarts], ['stopped', { count: 2, max: 2, isDue: false }]);
    const delays = readFileSync(`${run.store}.log`, 'utf8').match(/(?<=restarting in )\S+/g);
    assert.deepEqual(delays, ['0.5', '1']);
    await run.start();
    assert.equal(run.look().restarts, undefined);
  }));

test('restarts no peer that was stopped, or that refused to start', (t) =>
  withRun(t, [hour], async (run) => {
    for (const stop of [
      () => run.stop(),
      () => stopPeer(run.store),
      () => process.kill(processUsing(run.store) as number, 'SIGTERM'),
      () => crash(run).then(() => run.stop()),
    ]) {
      await run.start();
      await runs(run);
      await stop();
      await stops(run);
      assert.equal(run.look().restarts, undefined, String(stop));
    }
    writeFileSync('peer/policy.toml', 'not a policy');
    await run.start();
    await stops(run);
    assert.match(run.look().problem?.message ?? '', /policy/);
    assert.equal(run.look().restarts, undefined);
  }));
