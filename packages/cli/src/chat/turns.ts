/** Where a chat's questions come from. */
import { createInterface } from 'node:readline';
import { stopOnSignals } from '@murmuration/system/command';

export interface Turns {
  /** Whether somebody sits there and can ask again. */
  readonly areTyped: boolean;
  /** What somebody says next; `undefined`: nothing more. */
  next(): Promise<string | undefined>;
  /** Does something that Ctrl-C stops. */
  during<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  close(): void;
}

/**
 * Texts that are there already, or come through a pipe. Ctrl-C ends the chat. `release` lets go of where they come from;
 * twice is once.
 */
export function createGivenTurns(
  texts: Iterable<string> | AsyncIterable<string>,
  release: () => void = () => undefined,
): Turns {
  const iterator = Symbol.asyncIterator in texts ? texts[Symbol.asyncIterator]() : texts[Symbol.iterator]();
  const stopped = new AbortController();
  const signals = stopOnSignals(() => {
    stopped.abort();
    release();
  });
  return {
    areTyped: false,
    async next() {
      const { value, done } = await iterator.next();
      return done || stopped.signal.aborted ? undefined : (value as string);
    },
    during: (work) => work(stopped.signal),
    close() {
      signals.dispose();
      release();
    },
  };
}

/** Each line of the standard input. */
export function createPipedTurns(): Turns {
  const lines = createInterface({ input: process.stdin });
  return createGivenTurns(lines, () => lines.close());
}
