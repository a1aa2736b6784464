/** Time that passes only when a test says so. The real clock is back after the test. */
import type { TestContext } from 'node:test';

export interface Clock {
  advance(ms: number): void;
}

/** Stops `performance.now()`. Timers stay real, so sockets and child processes keep working. */
export function stopClock(t: TestContext): Clock {
  let nowMs = Math.ceil(performance.now());
  t.mock.method(performance, 'now', () => nowMs);
  return {
    advance(ms) {
      nowMs += ms;
    },
  };
}

/** Stops `performance.now()`, `setTimeout` and `setInterval`; `advance` runs the timers that are due. */
export function stopClockAndTimers(t: TestContext): Clock {
  const clock = stopClock(t);
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  return {
    advance(ms) {
      clock.advance(ms);
      t.mock.timers.tick(ms);
    },
  };
}
