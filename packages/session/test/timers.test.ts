import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stopClockAndTimers } from '../../../test/clock.ts';
import { Timers } from '../src/timers.ts';
import { clock } from './parts.ts';

test('Timers calls the last one of a name, and none once it is stopped', (t) => {
  const time = stopClockAndTimers(t);
  const due: string[] = [];
  const timers = new Timers(clock, (name) => due.push(name));
  timers.set('moved', clock.now() + 60_000);
  timers.set('moved', clock.now());
  timers.set('cleared', clock.now());
  timers.set('cleared', undefined);
  time.advance(60_000);
  assert.deepEqual(due, ['moved']);
  timers.set('on its way', clock.now());
  timers.stop();
  timers.set('late', clock.now());
  time.advance(60_000);
  assert.deepEqual(due, ['moved']);
});
