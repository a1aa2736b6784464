import type { Clock as LoopClock } from '@murmuration/session';

/** `now` never steps back, and may stand still while the machine sleeps. */
export interface Clock extends LoopClock {
  /** The time of day, as `Date.now` returns it. */
  wallMs(): number;
}

const now = (): number => Math.floor(performance.timeOrigin + performance.now());

export const systemClock: Clock = {
  now,
  wallMs: () => Date.now(),
  at(timeMs, onDue) {
    const timer = setTimeout(onDue, Math.max(0, timeMs - now()));
    return () => clearTimeout(timer);
  },
  nextTurn: () => new Promise<void>((resolve) => setImmediate(resolve)),
};
