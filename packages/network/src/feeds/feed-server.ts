import type { Stream } from '@libp2p/interface';
import { blobChunkBytes, type PeerId } from '@murmuration/base';
import { decode, encode } from 'it-length-prefixed';
import { feedProtocol, feedRequestBytesMax, feedStallMs, framingBytesMax } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { decodeObject } from '../streams/ask.ts';
import { type Bytes, StreamDuplex } from '../streams/duplex.ts';
import { plainBytes } from '../streams/plain-bytes.ts';
import { isOffence, paced } from '../streams/serve.ts';
import { waitAtMost } from '../wait-at-most.ts';
import type { FeedComponents, Feeds } from './feeds.ts';

interface Subscription {
  readonly stream: Stream;
  readonly peer: PeerId;
  readonly site: PeerId;
  readonly request: Uint8Array;
}

const end = (stream: Stream): void => stream.abort(new NetworkError('the feed is over', { code: 'aborted' }));

/** Pushes statements to followers. There is no queue: a slow follower skips those that are no longer held. */
export class FeedServer {
  readonly #feeds: Feeds;
  readonly #components: FeedComponents;
  /** One for each follower and site. */
  readonly #streams = new Map<string, Stream>();
  #change: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(feeds: Feeds, components: FeedComponents) {
    this.#feeds = feeds;
    this.#components = components;
  }

  async start(): Promise<void> {
    const { node, conduct } = this.#components;
    // A stream may open before the one that it replaces has closed.
    const streamsMax = 2 * this.#feeds.sites.length;
    void this.#watch();
    await node.handle(
      feedProtocol,
      (stream, { remotePeer }) => {
        const peer = remotePeer.toString() as PeerId;
        void this.#serve(stream, peer)
          .catch((error: unknown) => isOffence(error) && conduct.offend(peer))
          .finally(() => end(stream));
      },
      { maxInboundStreams: streamsMax, maxOutboundStreams: streamsMax },
    );
  }

  /** Statements, neighbors or streams have changed. */
  look(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }

  async #watch(): Promise<void> {
    while (!this.#components.signal.aborted) {
      await this.#feeds.changed();
      this.look();
    }
  }

  async #serve(stream: Stream, peer: PeerId): Promise<void> {
    const { runId, limits, signal } = this.#components;
    const { sites } = this.#feeds;
    let request: Uint8Array | undefined;
    const { source, sink } = new StreamDuplex(stream, {
      bufferMax: feedRequestBytesMax + framingBytesMax,
      stallMs: feedStallMs,
      expecting: () => !request,
      signal,
    });
    const first = await decode(source, {
      maxDataLength: feedRequestBytesMax,
      maxLengthLength: framingBytesMax,
    }).next();
    if (first.done) return;
    request = plainBytes(first.value);
    const asked = decodeObject(request, 'feed request');
    const site = sites.find((one) => one === asked.site);
    const hasPlace = sites.includes(peer) || this.#streams.size < limits.servedStreamsMax * sites.length;
    if (asked.run !== runId || !site || !hasPlace) return;
    const key = `${peer} ${site}`;
    const replaced = this.#streams.get(key);
    if (replaced) end(replaced);
    this.#streams.set(key, stream);
    stream.addEventListener('close', () => this.look());
    try {
      await sink(this.#pieces({ stream, peer, site, request }));
    } finally {
      if (this.#streams.get(key) === stream) this.#streams.delete(key);
    }
  }

  async *#pieces({ stream, peer, site, request }: Subscription): AsyncGenerator<Bytes> {
    const { node, peers, conduct, meter, signal, onSend } = this.#components;
    const isOwn = site === node.peerId.toString();
    const sent = new WeakSet<Uint8Array>();
    while (stream.status === 'open' && !conduct.isRefused(peer) && (isOwn || peers.has(site))) {
      const bytes = this.#feeds.statementsOf(site).find((statement) => !sent.has(statement));
      if (!bytes) {
        await this.#change.promise;
        continue;
      }
      sent.add(bytes);
      onSend?.({ protocol: feedProtocol, to: peer, bytes, request });
      const frame = encode.single(bytes, { maxDataLength: bytes.length });
      for (let at = 0; at < frame.byteLength; at += blobChunkBytes) {
        const piece = frame.sublist(at, Math.min(frame.byteLength, at + blobChunkBytes));
        await waitAtMost(conduct.spend(peer, piece.byteLength), signal);
        yield* paced(piece, meter.up, signal);
      }
    }
  }
}
