import assert from 'node:assert/strict';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { lockFolder, requestStop, takeStopRequest } from '@murmuration/store';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { hungMs, stopAnswerMs } from '../../src/operate/defaults.ts';
import { stopHolder } from '../../src/operate/stop-peer.ts';

/** The signals that a slow holder of the lock gets, which does `work` meanwhile. */
async function signalsTo(
  t: TestContext,
  work: (folder: string, nowMs: number) => unknown,
): Promise<string[]> {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'engine/checkpoint-0'), { recursive: true });
  const lock = lockFolder(folder);
  const signals: string[] = [];
  let nowMs = 0;
  await stopHolder(folder, stopAnswerMs, {
    kill: (_, signal) => signals.push(signal),
    async sleep(ms) {
      nowMs += ms;
      work(folder, nowMs);
      if (nowMs > hungMs + 2 * stopAnswerMs) lock.release();
    },
  });
  assert.ok(!takeStopRequest(folder));
  return signals;
}

test('stopHolder sends no signal to a peer that answers', async (t) => {
  assert.deepEqual(await signalsTo(t, takeStopRequest), []);
});

test('stopHolder interrupts a peer that does not answer once, and lets it save', async (t) => {
  const save = (folder: string, at: number): void => utimesSync(join(folder, 'engine/checkpoint-0'), at, at);
  assert.deepEqual(await signalsTo(t, save), ['SIGINT']);
});

test('stopHolder kills a peer that hangs', async (t) => {
  assert.deepEqual(await signalsTo(t, () => undefined), ['SIGINT', 'SIGKILL']);
});

test('a stale stop request does not reach the next holder of the lock', (t) => {
  const folder = temporaryFolder(t);
  assert.ok(requestStop(folder));
  lockFolder(folder).release();
  assert.ok(!takeStopRequest(folder));
});
