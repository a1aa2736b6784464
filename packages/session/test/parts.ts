/** What the parts of the loop share, for tests that use native promises and mock the platform's timers. */
import assert from 'node:assert/strict';
import { Cancellation } from '../src/cancellation.ts';
import type { Clock } from '../src/clock.ts';
import { Runner, type Task } from '../src/task.ts';

export const clock: Clock = {
  now: () => Math.floor(performance.now()),
  at(timeMs, onDue) {
    const timer = setTimeout(onDue, Math.max(0, timeMs - clock.now()));
    return () => clearTimeout(timer);
  },
  nextTurn: () => new Promise<void>((resolve) => setImmediate(resolve)),
};

export const createParts = (onFailure: (error: unknown) => void = assert.ifError) => ({
  clock,
  runner: new Runner(onFailure),
  stopped: new Cancellation(),
});

/** A request that nobody answers. */
export const unanswered = (cancellation: Cancellation): Promise<undefined> =>
  new Promise((resolve) => cancellation.onCancel(() => resolve(undefined)));

export function* taskOf(act: () => void): Task {
  yield;
  act();
}
