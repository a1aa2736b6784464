import { Cancellation } from './cancellation.ts';
import { Deferred, type Pending, type Task, wait } from './task.ts';

export interface Clock {
  /** Milliseconds; the replica's timers are on this clock. */
  now(): number;
  /** Calls back when `now` reaches the time, never before it has returned. Returns a function that clears the timer. */
  at(timeMs: number, onDue: () => void): () => void;
  /** Resolves after the calls made so far have reached their ports. */
  nextTurn(): Pending<void>;
}

/** Returns after the duration, or as soon as it is canceled. */
export function* sleep(clock: Clock, durationMs: number, cancellation: Cancellation): Task {
  const over = new Deferred();
  const clearTimer = clock.at(clock.now() + durationMs, () => over.resolve());
  const removeListener = cancellation.onCancel(() => over.resolve());
  yield over;
  clearTimer();
  removeListener();
}

/** Cancels a request after the duration. */
export function* within<Value>(
  clock: Clock,
  durationMs: number,
  cancellation: Cancellation,
  request: (late: Cancellation) => Pending<Value>,
): Task<Value> {
  const late = new Cancellation(cancellation);
  late.onCancel(clock.at(clock.now() + durationMs, () => late.cancel()));
  try {
    return yield* wait(request(late));
  } finally {
    late.cancel();
  }
}
