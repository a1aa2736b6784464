import { setTimeout as sleep } from 'node:timers/promises';

/** Far more than a busy machine needs for anything that a test waits for. */
const hangMs = 120_000;
const pollMs = 20;

/** Resolves once a condition holds. Rejects with its description if that never happens. */
export async function until(
  what: string | (() => string),
  holds: () => boolean | Promise<boolean>,
  timeoutMs: number = hangMs,
): Promise<void> {
  const hang = AbortSignal.timeout(timeoutMs);
  while (!(await holds())) {
    if (hang.aborted) throw new Error(`waited in vain until ${typeof what === 'string' ? what : what()}`);
    await sleep(pollMs);
  }
}
