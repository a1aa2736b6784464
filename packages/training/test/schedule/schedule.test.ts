import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { createSchedule } from '../../src/schedule/schedule.ts';

test('Schedule serves calls in order and never during a slice', async () => {
  const schedule = createSchedule();
  const events: string[] = [];
  let slices = 0;
  const job = schedule.start({
    activity: 'training',
    async slice() {
      events.push('begin');
      for (const name of [`a${slices}`, `b${slices}`]) {
        schedule.serve(() => events.push(name));
        await setImmediate();
      }
      events.push('end');
      return ++slices === 2;
    },
  });
  await job;
  await new Promise<void>((resolve) => schedule.serve(resolve));
  assert.deepEqual(events, ['begin', 'end', 'a0', 'b0', 'begin', 'end', 'a1', 'b1']);
});

test('Schedule lets nothing happen between what a call waits for and the call', async () => {
  const schedule = createSchedule();
  const events: string[] = [];
  let slices = 0;
  const job = schedule.start({
    activity: 'training',
    async slice() {
      events.push('slice');
      await setImmediate();
      return ++slices === 6;
    },
  });
  const prepare = async (): Promise<void> => {
    events.push('prepare');
    for (let turn = 0; turn < 10; turn++) await setImmediate();
    events.push('prepared');
  };
  for (const name of ['a', 'b'])
    schedule.serve(
      () => events.push(name),
      () => (name === 'b' ? prepare() : undefined),
    );
  schedule.serve(() => events.push('c'));
  await job;
  const from = events.indexOf('a');
  assert.deepEqual(events.slice(from, from + 5), ['a', 'prepare', 'prepared', 'b', 'c']);
});

test('Schedule gives jobs their turns one after another; one that throws ends alone', async () => {
  const schedule = createSchedule();
  const turns: string[] = [];
  const job = (name: string, length: number, fails = false) => {
    let done = 0;
    return schedule.start({
      activity: 'training',
      async slice() {
        turns.push(name);
        if (fails && done === 1) throw new Error(name);
        return ++done === length;
      },
    });
  };
  const [a, b, c] = await Promise.allSettled([job('a', 3), job('b', 9, true), job('c', 2)]);
  assert.deepEqual([a?.status, b?.status, c?.status], ['fulfilled', 'rejected', 'fulfilled']);
  assert.deepEqual(turns.join(''), 'abcabca');
});

test('Schedule serves calls and other jobs while a job waits for another process', async () => {
  const schedule = createSchedule();
  const events: string[] = [];
  const answer = Promise.withResolvers<void>();
  let slices = 0;
  const waiting = schedule.start({
    activity: 'training',
    async slice() {
      events.push(`order ${++slices}`);
      return slices === 2 || { until: answer.promise, isWork: true };
    },
  });
  await schedule.start({ activity: 'evaluation', slice: async () => events.push('evaluation') > 0 });
  const served = Promise.withResolvers<void>();
  schedule.serve(() => {
    events.push('call');
    served.resolve();
  });
  await served.promise;
  answer.resolve();
  await waiting;
  assert.deepEqual(events, ['order 1', 'evaluation', 'call', 'order 2']);
});
