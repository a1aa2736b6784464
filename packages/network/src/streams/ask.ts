import type { Connection } from '@libp2p/interface';
import { DigestError, decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { decode, encode } from 'it-length-prefixed';
import { pipe } from 'it-pipe';
import type { Uint8ArrayList } from 'uint8arraylist';
import type { Conduct } from '../connections/conduct.ts';
import { framingBytesMax, type NetworkLimits } from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import type { Node } from '../node/node.ts';
import type { OnSend } from '../outgoing.ts';
import { duplexOf } from './duplex.ts';
import { openStream } from './open-stream.ts';
import { plainBytes } from './plain-bytes.ts';
import { isOffence } from './serve.ts';

export interface AskInit {
  readonly protocol: string;
  /** Bytes are sent as they are. */
  readonly request: unknown;
  readonly answerMax: number;
  readonly peer: PeerId;
  /** Which of the connections to the peer; absent: any, or a new one. */
  readonly connection?: Connection;
  readonly signal: AbortSignal;
}

export interface AskComponents {
  readonly node: Node;
  readonly conduct: Conduct;
  readonly limits: NetworkLimits;
  readonly onSend?: OnSend | undefined;
}

/** The map that a request or an answer is. `NetworkError` `bad-message` on anything else. */
export function decodeObject(bytes: Uint8Array, what: string): { readonly [key: string]: unknown } {
  let value: unknown;
  try {
    value = decodeCbor(bytes);
  } catch (cause) {
    if (!(cause instanceof DigestError)) throw cause;
    throw new NetworkError(`${what}: ${cause.message}`, { code: 'bad-message' }, { cause });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new NetworkError(`${what}: expected a map, got ${typeof value}`, { code: 'bad-message' });
  return value as { readonly [key: string]: unknown };
}

/**
 * One request to one peer, one answer: both length-prefixed canonical dag-cbor. `NetworkError` `unavailable` |
 * `bad-message` | `timeout` | `aborted`.
 */
export async function ask<Answer>(
  { protocol, request, answerMax, peer, connection, signal }: AskInit,
  read: (answer: Uint8Array) => Answer,
  { node, conduct, limits, onSend }: AskComponents,
): Promise<Answer> {
  const stream = await openStream(node, peer, protocol, signal, connection);
  const duplex = duplexOf(stream, {
    bufferMax: answerMax + framingBytesMax,
    stallMs: limits.stallMs,
    signal,
  });
  try {
    const bytes = request instanceof Uint8Array ? request : encodeCbor(request);
    onSend?.({ protocol, to: peer, bytes });
    return await pipe(
      [encode.single(bytes)],
      duplex,
      (answer) => decode(answer, { maxDataLength: answerMax, maxLengthLength: framingBytesMax }),
      async (answers: AsyncIterable<Uint8ArrayList>) => {
        for await (const answer of answers) return read(plainBytes(answer));
        throw new NetworkError('the stream ended without a response', {
          code: 'unavailable',
          peer,
        });
      },
    );
  } catch (error) {
    const failure = duplex.failure();
    if (failure?.code === 'aborted' || failure?.code === 'timeout') throw failure;
    if (isOffence(error)) conduct.offend(peer);
    if (error instanceof NetworkError) throw error;
    throw new NetworkError(
      `${peer} sent a malformed response: ${reasonOf(error)}`,
      { code: isOffence(error) ? 'bad-message' : 'unavailable', peer },
      { cause: error },
    );
  } finally {
    stream.abort(new NetworkError('the transfer is over', { code: 'aborted' }));
  }
}
