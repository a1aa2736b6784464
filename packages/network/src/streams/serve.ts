/** The answering side of a request protocol: length-prefixed requests in, length-prefixed answers out, in order. */
import type { Connection, Stream } from '@libp2p/interface';
import type { PeerId } from '@murmuration/base';
import { decode, encode } from 'it-length-prefixed';
import { pipe } from 'it-pipe';
import type { Uint8ArrayList } from 'uint8arraylist';
import type { Conduct } from '../connections/conduct.ts';
import { framingBytesMax, type NetworkLimits, poolPlacesMax, servedIdleMs } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import type { ByteRate } from '../node/byte-rate.ts';
import type { OnSend } from '../outgoing.ts';
import { type Bytes, StreamDuplex } from './duplex.ts';
import { plainBytes } from './plain-bytes.ts';
import type { ServedTransfer } from './uplink.ts';

/** Each rank has its own streams, and members get the bandwidth first. */
export type Rank = 'member' | 'placed' | 'stranger';

export interface ServeComponents {
  readonly conduct: Conduct;
  readonly limits: NetworkLimits;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
  /** What long answers wait for; absent: nothing. */
  readonly rate?: ByteRate;
  readonly onSend?: OnSend | undefined;
  /** Absent: everybody is a member. */
  rankOf?(peer: string): Rank;
}

/** What distinguishes one request protocol from another. */
export interface RequestProtocol {
  readonly requestBytesMax: number;
  /** Requests of one stream that may wait, in bytes. */
  readonly backlogBytesMax: number;
  /** Answers one request; throws `NetworkError` `bad-message` on bytes that are no request. */
  respond(peer: string, request: Uint8Array): Promise<Bytes>;
  /** Is told what a member's stream has carried, unless it fell silent. */
  onServed?(transfer: ServedTransfer): void;
}

/** Errors of it-length-prefixed that an honest peer never causes. */
const brokenFraming = new Set([
  'InvalidMessageLengthError',
  'InvalidDataLengthError',
  'InvalidDataLengthLengthError',
]);

/** Whether an error shows bytes that no honest peer sends. */
export const isOffence = (error: unknown): boolean =>
  error instanceof NetworkError
    ? error.code === 'bad-message' || error.code === 'too-long'
    : error instanceof Error && brokenFraming.has(error.name);

/** Streams of a peer that no crowd can take from it: a poll and an offer, or a first request. */
const assuredStreams: Readonly<Record<Rank, number>> = { member: 0, placed: 2, stranger: 1 };

/** A handler for `node.handle` that counts streams per peer and in all, and refuses who misbehaved. */
export function createHandler(
  protocol: RequestProtocol,
  components: ServeComponents,
): (stream: Stream, connection: Connection) => void {
  const streamsOf = new Map<string, number>();
  const streams: Record<Rank, number> = { member: 0, placed: 0, stranger: 0 };
  const { conduct, limits } = components;
  return (stream, connection) => {
    const peer = connection.remotePeer.toString();
    const own = streamsOf.get(peer) ?? 0;
    const rank = components.rankOf?.(peer) ?? 'member';
    const isFull = streams[rank] >= (rank === 'placed' ? poolPlacesMax : limits.servedStreamsMax);
    if (
      conduct.isRefused(peer) ||
      own >= limits.servedStreamsPerPeer ||
      (isFull && own >= assuredStreams[rank])
    ) {
      stream.abort(new NetworkError(`too many streams from ${peer}`, { code: 'unavailable', peer }));
      return;
    }
    streamsOf.set(peer, own + 1);
    streams[rank]++;
    answer(stream, peer, rank, protocol, components)
      .catch((error: unknown) => {
        stream.abort(error instanceof Error ? error : new Error(String(error)));
        if (isOffence(error)) conduct.offend(peer);
      })
      .finally(() => {
        streams[rank]--;
        const left = (streamsOf.get(peer) ?? 1) - 1;
        if (left > 0) streamsOf.set(peer, left);
        else streamsOf.delete(peer);
      });
  };
}

/** The bytes as they are, or piece by piece as the line is free. */
export async function* paced(
  bytes: Uint8ArrayList,
  rate: ByteRate | undefined,
  signal: AbortSignal,
  isSpare = false,
): AsyncGenerator<Uint8ArrayList> {
  let at = 0;
  while (rate?.bytesPerSecond !== undefined && at < bytes.byteLength) {
    await (isSpare ? rate.spare(signal) : rate.ready(signal));
    const end = Math.min(bytes.byteLength, at + (isSpare ? rate.sparePieceBytes : rate.pieceBytes));
    yield bytes.sublist(at, end);
    at = end;
  }
  if (at < bytes.byteLength) yield bytes.sublist(at);
}

async function answer(
  stream: Stream,
  peer: string,
  rank: Rank,
  protocol: RequestProtocol,
  { signal, rate, onSend }: ServeComponents,
): Promise<void> {
  let isResponding = false;
  const duplex = new StreamDuplex(stream, {
    bufferMax: protocol.backlogBytesMax,
    stallMs: servedIdleMs,
    expecting: () => !isResponding,
    signal,
  });
  let begunMs: number | undefined;
  let bytes = 0;
  const respond = async function* (requests: AsyncIterable<Uint8ArrayList>): AsyncGenerator<Uint8ArrayList> {
    for await (const request of requests) {
      const asked = plainBytes(request);
      isResponding = true;
      const answered = await protocol.respond(peer, asked);
      isResponding = false;
      onSend?.({
        protocol: stream.protocol,
        to: peer as PeerId,
        bytes: plainBytes(answered),
        request: asked,
      });
      begunMs ??= performance.now();
      bytes += answered.byteLength;
      yield* paced(encode.single(answered), rate, signal, rank !== 'member');
    }
  };
  try {
    await pipe(
      duplex.source,
      (source) =>
        decode(source, { maxDataLength: protocol.requestBytesMax, maxLengthLength: framingBytesMax }),
      respond,
      duplex.sink,
    );
  } finally {
    if (rank === 'member' && begunMs !== undefined && duplex.failure()?.code !== 'timeout')
      protocol.onServed?.({ bytes, begunMs, endedMs: performance.now() });
  }
}
