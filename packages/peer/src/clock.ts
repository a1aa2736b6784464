import type { Clock as LoopClock } from '@murmuration/session';
import { PeerError } from './errors.ts';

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

/** Rejects with `PeerError` `stopped` as soon as the signal aborts. */
export function sleep(clock: Clock, durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      clear();
      reject(new PeerError('The peer was stopped.', { code: 'stopped' }));
    };
    const clear = clock.at(clock.now() + durationMs, () => {
      signal.removeEventListener('abort', stop);
      resolve();
    });
    if (signal.aborted) return stop();
    signal.addEventListener('abort', stop, { once: true });
  });
}

/** Repeats the work until the returned function is called. */
export function every(clock: Clock, intervalMs: number, work: () => void): () => void {
  const next = (): (() => void) =>
    clock.at(clock.now() + intervalMs, () => {
      clear = next();
      work();
    });
  let clear = next();
  return () => clear();
}
