import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep, systemClock } from '../src/clock.ts';

const hourMs = 3_600_000;

test('sleep rejects with `stopped` when the signal aborts', async () => {
  const controller = new AbortController();
  const sleeping = sleep(systemClock, hourMs, controller.signal);
  controller.abort();
  await assert.rejects(sleeping, { code: 'stopped' });
});

test('sleep rejects with `stopped` when the signal is already aborted', async () => {
  await assert.rejects(sleep(systemClock, hourMs, AbortSignal.abort()), { code: 'stopped' });
});
