import type { ReadingProgress } from '@murmuration/datasets';
import { interimReadingMinSeconds } from '../defaults.ts';
import type { Session } from './session.ts';

/**
 * A peer that reads text for long takes part meanwhile, by an engine that only follows: others may not be able to go on
 * without its vote. It ends with the reading, before the engine that trains takes its memory.
 */
export class InterimSession {
  readonly #open: () => Promise<Session>;
  #session: Promise<Session | undefined> | undefined;

  constructor(open: () => Promise<Session>) {
    this.#open = open;
  }

  note({ doneBytes, totalBytes, secondsLeft = 0 }: ReadingProgress): void {
    if (doneBytes === totalBytes) void this.stop();
    // Whatever keeps it from opening keeps the next session from it, too, and is told there.
    else if (secondsLeft > interimReadingMinSeconds) this.#session ??= this.#open().catch(() => undefined);
  }

  /** Resolves when the folder is free. */
  async stop(): Promise<void> {
    const session = await this.#session;
    await session?.stop();
  }
}
