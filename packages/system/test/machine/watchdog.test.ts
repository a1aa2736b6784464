import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWatchdog } from '../../src/machine/watchdog.ts';

test('startWatchdog fires once, a whole timeout after the last refresh, unless it is stopped', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const onTimeout = t.mock.fn();
  startWatchdog(1, onTimeout).stop();
  const watchdog = startWatchdog(5_000, onTimeout);
  t.mock.timers.tick(4_000);
  watchdog.refresh();
  const counts = [4_999, 1, 60_000].map((ms) => {
    t.mock.timers.tick(ms);
    return onTimeout.mock.callCount();
  });
  assert.deepEqual(counts, [0, 1, 1]);
});

test('startWatchdog outlasts a suspension that is longer than its timeout', async (t) => {
  const onTimeout = t.mock.fn();
  const watchdog = startWatchdog(2_100, onTimeout);
  t.after(watchdog.stop);
  const plain = AbortSignal.timeout(2_200);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_300);
  await new Promise((resolve) => plain.addEventListener('abort', resolve));
  assert.equal(onTimeout.mock.callCount(), 0);
});
