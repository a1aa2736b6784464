import type { Connection, StreamMessageEvent } from '@libp2p/interface';
import { aliveMs } from '../defaults.ts';
import { limited } from '../limited.ts';

const pingProtocol = '/ipfs/ping/1.0.0';
const pingBytes = 32;

/**
 * Closes a connection whose other end does not answer a ping: TCP itself notices only after many minutes that a router
 * has forgotten it. libp2p's ping asks over any connection to a peer, this one over the given one. Returns whether it
 * lives.
 */
export async function closeIfDead(connection: Connection, signal: AbortSignal): Promise<boolean> {
  try {
    await limited(aliveMs, signal, async (either) => {
      const stream = await connection.newStream(pingProtocol, { signal: either });
      const answered = new Promise<void>((resolve, reject) => {
        let bytes = 0;
        stream.addEventListener('message', ({ data }: StreamMessageEvent) => {
          bytes += data.byteLength;
          if (bytes >= pingBytes) resolve();
        });
        stream.addEventListener('close', () => reject(new Error('closed')));
        either.addEventListener('abort', () => reject(either.reason), { once: true });
      });
      // Sending on a stream that has just closed throws, and then nobody waits for the answer.
      answered.catch(() => undefined);
      stream.send(new Uint8Array(pingBytes));
      await answered;
      await stream.close();
    });
    return true;
  } catch {
    if (!signal.aborted) connection.abort(new Error('the remote peer does not respond'));
    return false;
  }
}
