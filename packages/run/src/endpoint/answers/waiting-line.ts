import { Refusal } from '@murmuration/system/web';
import { answersMax, retrySeconds } from '../defaults.ts';

interface Turn {
  /** Names the writer of this answer. */
  use(writer: object): void;
  /** Lets the next answer start before this one ends. */
  pass(): void;
}

/** Lets one answer after the other start, in the order in which they were asked for. */
export interface WaitingLine {
  /**
   * Calls `work` when it is its turn. Throws `Refusal` 429 where too many wait, and the signal's reason when that
   * comes first.
   */
  enter<T>(work: (turn: Turn) => Promise<T>, signal: AbortSignal): Promise<T>;
}

/** Rejects with the signal's reason as soon as that is there. */
async function unlessAborted(promise: Promise<unknown>, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const aborted = Promise.withResolvers<never>();
  const abort = (): void => aborted.reject(signal.reason);
  signal.addEventListener('abort', abort);
  try {
    await Promise.race([promise, aborted.promise]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

export function createWaitingLine(): WaitingLine {
  let size = 0;
  let last: Promise<unknown> = Promise.resolve();
  const running = new Map<Promise<void>, object>();
  let newest: object | undefined;
  return {
    async enter(work, signal) {
      if (size >= answersMax)
        throw new Refusal(
          `The server is busy: ${size} requests are running or queued. Retry in ${retrySeconds} seconds.`,
          {
            status: 429,
            type: 'rate_limit_error',
            code: 'too_many_requests',
            retryAfter: retrySeconds,
          },
        );
      size++;
      const before = last;
      const done = Promise.withResolvers<void>();
      const turn = Promise.withResolvers<unknown>();
      last = before.then(() => turn.promise);
      const given: Turn = {
        use(writer) {
          running.set(done.promise, writer);
          newest = writer;
        },
        // Answers of an older writer end first, so that at most two models are in memory.
        pass: () =>
          turn.resolve(Promise.all(running.keys().filter((answer) => running.get(answer) !== newest))),
      };
      try {
        await unlessAborted(before, signal);
        return await work(given);
      } finally {
        size--;
        running.delete(done.promise);
        done.resolve();
        given.pass();
      }
    },
  };
}
