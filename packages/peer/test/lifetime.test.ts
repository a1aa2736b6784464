import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hour } from '@murmuration/base';
import { stopClockAndTimers } from '../../../test/clock.ts';
import { sleep, systemClock } from '../src/clock.ts';
import { Lifetime } from '../src/lifetime.ts';

test('Lifetime waits for its tasks, then releases everything once, last first, despite a failure', async () => {
  const done = [];
  const life = new Lifetime((error) => done.push(error));
  life.defer(() => done.push('store'));
  life.defer(() => Promise.reject(new Error('disk full')));
  life.spawn(sleep(systemClock, hour, life.signal).finally(() => life.defer(() => done.push('opened late'))));
  for (const closing of [life.close(), life.close()]) await assert.rejects(closing, /disk full/);
  assert.deepEqual(done, ['opened late', 'store']);
});

test('Lifetime reports failures and repeats work until its parent ends', async (t) => {
  const [clock, parent, failures] = [stopClockAndTimers(t), new AbortController(), []];
  const life = new Lifetime((error) => failures.push(error), parent.signal);
  let calls = 0;
  life.every(systemClock, 10, () => Promise.reject(++calls));
  for (const _ of [1, 2]) await clock.advance(10);
  parent.abort();
  clock.advance(10);
  life.fail('interrupted');
  assert.deepEqual([calls, failures], [2, [1, 2]]);
  assert.throws(() => new Lifetime(assert.fail, parent.signal), { name: 'AbortError' });
});
