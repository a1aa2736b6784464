import type { Connection } from '@libp2p/interface';
import { type Cid, DigestError, decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { decode, encode } from 'it-length-prefixed';
import { pipe } from 'it-pipe';
import type { Uint8ArrayList } from 'uint8arraylist';
import type { Conduct } from '../connections/conduct.ts';
import { framingBytesMax, type NetworkLimits } from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import type { Node } from '../node/node.ts';
import type { OnSend } from '../outgoing.ts';
import { StreamDuplex } from './duplex.ts';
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

export interface RunComponents extends AskComponents {
  readonly runId: Cid;
  /** Aborted when the node stops, or earlier. */
  readonly signal: AbortSignal;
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

/** The typed reason of a failed request; what only a liar sends is held against the peer. */
export function judged(error: unknown, peer: PeerId, duplex: StreamDuplex, conduct: Conduct): NetworkError {
  const failure = duplex.failure();
  if (failure?.code === 'aborted' || failure?.code === 'timeout') return failure;
  if (isOffence(error)) conduct.offend(peer);
  if (error instanceof NetworkError) return error;
  return new NetworkError(
    `${peer} sent a malformed response: ${reasonOf(error)}`,
    { code: isOffence(error) ? 'bad-message' : 'unavailable', peer },
    { cause: error },
  );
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
  const duplex = new StreamDuplex(stream, {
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
    throw judged(error, peer, duplex, conduct);
  } finally {
    stream.abort(new NetworkError('the transfer is over', { code: 'aborted' }));
  }
}
