import { setTimeout } from 'node:timers/promises';
import { pausesMaxMs, retryMs, triesMax } from './defaults.ts';
import type { HubError } from './errors.ts';

/** Gets what failed, and the pause before the next try. */
export type OnRetry = (reason: string, pauseMs: number) => void;

const resets: readonly unknown[] = ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'];

/**
 * Which failed requests of one download are repeated, and when. Not `p-retry`: it has no pause that the server chooses, and
 * counts tries for one promise, where a stream resumes and counts anew after each byte.
 */
export class Retries {
  /** Until the hub has responded, a failure to connect means no network or a wrong setting, and waiting does not help. */
  isReached = false;
  readonly #signal: AbortSignal;
  readonly #onRetry: OnRetry | undefined;

  constructor(signal: AbortSignal, onRetry: OnRetry | undefined) {
    this.#signal = signal;
    this.#onRetry = onRetry;
  }

  /** Waits for the next try, or throws the error. Adds to `pausesMs`, the request's pauses since its last progress. */
  async after(error: HubError, pausesMs: number[]): Promise<void> {
    const { status, errno, isLasting, reason, retryAfterMs = 0 } = error.facts;
    this.isReached ||= status !== undefined;
    const mayPass = error.code === 'unreachable' && !isLasting && (this.isReached || resets.includes(errno));
    const pauseMs = Math.max(Number(retryAfterMs), retryMs * 2 ** pausesMs.length);
    pausesMs.push(pauseMs);
    const isSpent = pausesMs.length >= triesMax || pausesMs.reduce((sum, ms) => sum + ms) > pausesMaxMs;
    if (!mayPass || isSpent || this.#signal.aborted) throw error;
    this.#onRetry?.(String(reason), pauseMs);
    await setTimeout(pauseMs, undefined, { signal: this.#signal }).catch(() => Promise.reject(error));
  }
}
