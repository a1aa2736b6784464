import { PeerError } from './errors.ts';

/** Sleeps, or rejects as soon as the signal aborts. */
export function sleep(durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      clearTimeout(timer);
      reject(new PeerError('The peer was stopped.', { code: 'stopped' }));
    };
    const timer = setTimeout(() => {
      signal.removeEventListener('abort', stop);
      resolve();
    }, durationMs);
    if (signal.aborted) return stop();
    signal.addEventListener('abort', stop, { once: true });
  });
}
