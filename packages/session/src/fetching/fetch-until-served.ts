import type { Cancellation } from '../cancellation.ts';
import { type Clock, sleep } from '../clock.ts';
import { fetchRetryMaxMs, fetchRetryMs } from '../defaults.ts';
import { type Pending, type Task, wait } from '../task.ts';

/** Exponential backoff: the delay after so many requests for one blob have failed. */
export const retryDelayMs = (failures: number): number =>
  // biome-ignore lint/plugin: a local timer
  Math.min(fetchRetryMs * 2 ** (failures - 1), fetchRetryMaxMs);

/** Repeats a request until a peer serves it; `undefined` when canceled, or after `asksMax` requests. */
export function* fetchUntilServed<Answer>(
  ask: () => Pending<Answer | false | undefined>,
  clock: Clock,
  cancellation: Cancellation,
  asksMax: number = Number.POSITIVE_INFINITY,
): Task<Answer | undefined> {
  for (let asks = 1; !cancellation.isCancelled; asks++) {
    const answer = yield* wait(ask());
    if (answer) return answer;
    if (asks >= asksMax) break;
    yield* sleep(clock, retryDelayMs(asks), cancellation);
  }
  return undefined;
}
