import type { Cid, PeerId } from '@murmuration/base';
import { type DownloadProgress, type Network, NetworkError } from '@murmuration/network';
import { fetchRetryMaxMs, fetchRetryMs } from '../defaults.ts';
import { sleep } from '../sleep.ts';

/**
 * Pulls a blob until somebody serves it. Rejects when the signal aborts, when it was asked for `asksMax` times, or with
 * what is no fault of the network.
 */
export function fetchUntilServed(
  network: Pick<Network, 'fetchBlob'>,
  cid: Cid,
  {
    asksMax,
    ...options
  }: {
    readonly bytesMax: number;
    readonly from?: readonly PeerId[];
    readonly signal: AbortSignal;
    readonly asksMax?: number;
    onProgress?(progress: DownloadProgress): void;
  },
): Promise<Uint8Array> {
  return retryUntilServed(() => network.fetchBlob(cid, options), options.signal, asksMax);
}

/** Asks the network again and again, with growing pauses, until it delivers. Rejects like `fetchUntilServed`. */
export async function retryUntilServed<T>(
  ask: () => Promise<T>,
  signal: AbortSignal,
  asksMax: number = Number.POSITIVE_INFINITY,
): Promise<T> {
  let delayMs = fetchRetryMs;
  for (let asks = 1; ; asks++, delayMs = Math.min(2 * delayMs, fetchRetryMaxMs)) {
    try {
      return await ask();
    } catch (error) {
      if (signal.aborted || asks >= asksMax || !(error instanceof NetworkError)) throw error;
      await sleep(delayMs, signal);
    }
  }
}
