/** `/murmuration/pool/1`: one length-prefixed request and one reply, both opaque. The reply may take long. */
import { type PeerId, second } from '@murmuration/base';
import { poolBytesMax, poolProtocol, poolReplyMaxMs, poolRequestsPerSecond } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { type AskComponents, ask } from '../streams/ask.ts';
import type { RequestProtocol } from '../streams/serve.ts';
import type { PoolHandler } from './pool-network.ts';

export function createPoolProtocol(handler: PoolHandler): RequestProtocol {
  const counts = new Map<string, number>();
  let sinceMs = 0;
  const count = (peer: string): number => {
    if (performance.now() - sinceMs >= second) {
      counts.clear();
      sinceMs = performance.now();
    }
    const requests = (counts.get(peer) ?? 0) + 1;
    counts.set(peer, requests);
    return requests;
  };
  return {
    requestBytesMax: poolBytesMax,
    backlogBytesMax: 2 * poolBytesMax,
    async respond(peer, request) {
      if (count(peer) > poolRequestsPerSecond)
        throw new NetworkError(`too many requests from ${peer}`, { code: 'unavailable', peer });
      const reply = await handler(peer as PeerId, request).catch((cause: unknown) => {
        throw new NetworkError('the pool is not open', { code: 'unavailable' }, { cause });
      });
      if (!reply) throw new NetworkError('malformed pool request', { code: 'bad-message', peer });
      return reply;
    },
  };
}

export async function askPool(
  init: { readonly peer: PeerId; readonly request: Uint8Array; readonly signal: AbortSignal },
  components: AskComponents,
): Promise<Uint8Array> {
  const { length } = init.request;
  if (length > poolBytesMax)
    throw new NetworkError(`a pool request has at most ${poolBytesMax} bytes, got ${length}`, {
      code: 'too-long',
      length,
      lengthMax: poolBytesMax,
    });
  return ask({ ...init, protocol: poolProtocol, answerMax: poolBytesMax }, (reply) => reply, {
    ...components,
    limits: { ...components.limits, stallMs: poolReplyMaxMs },
  });
}
