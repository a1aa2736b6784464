import { NetworkError } from '@murmuration/network';
import type { Cancellation } from '@murmuration/session';

/** `undefined` when the request fails in the network or is canceled. */
export async function attempt<Answer>(
  cancellation: Cancellation,
  request: (signal: AbortSignal) => Promise<Answer>,
): Promise<Answer | undefined> {
  const controller = new AbortController();
  const removeListener = cancellation.onCancel(() => controller.abort());
  try {
    return await request(controller.signal);
  } catch (error) {
    if (cancellation.isCancelled || error instanceof NetworkError) return undefined;
    throw error;
  } finally {
    removeListener();
  }
}
