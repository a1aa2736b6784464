import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stopClockAndTimers } from '../../../../test/clock.ts';
import { now, Timers } from '../../src/session/timers.ts';

test('Timers calls the last one of a name, and none once it is stopped', (t) => {
  const clock = stopClockAndTimers(t);
  const due: string[] = [];
  const timers = new Timers((name) => due.push(name));
  timers.set('moved', now() + 60_000);
  timers.set('moved', now());
  timers.set('cleared', now());
  timers.set('cleared', undefined);
  clock.advance(60_000);
  assert.deepEqual(due, ['moved']);
  timers.set('on its way', now());
  timers.stop();
  timers.set('late', now());
  clock.advance(60_000);
  assert.deepEqual(due, ['moved']);
});
