import type { Connection, Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { encodeCbor, type PeerId } from '@murmuration/base';
import { decode, encode } from 'it-length-prefixed';
import {
  backOffFactor,
  feedProtocol,
  feedRetryMs,
  feedStallMs,
  framingBytesMax,
  streamBufferBytes,
} from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import { createLog, shortName } from '../log.ts';
import { type Bytes, StreamDuplex } from '../streams/duplex.ts';
import { openStream } from '../streams/open-stream.ts';
import { plainBytes } from '../streams/plain-bytes.ts';
import { isOffence } from '../streams/serve.ts';
import { waitAtMost } from '../wait-at-most.ts';
import type { FeedComponents, Feeds } from './feeds.ts';

const log = createLog('network:peers');

/** Follows one site: directly if it is connected, and otherwise through each neighbor in turn. */
export class FeedFollower {
  readonly #site: PeerId;
  readonly #feeds: Feeds;
  readonly #components: FeedComponents;
  /** Absent during a pause. */
  #source: PeerId | undefined;
  #attempt = new AbortController();

  constructor(site: PeerId, feeds: Feeds, components: FeedComponents) {
    this.#site = site;
    this.#feeds = feeds;
    this.#components = components;
  }

  /** There is a new connection to a peer. After a crash its old one may still look open. */
  met(peer: PeerId): void {
    if (peer === this.#site || peer === (this.#source ?? peer)) this.#attempt.abort();
  }

  /** Resolves when the node stops. */
  async run(): Promise<void> {
    const { peers, conduct, signal } = this.#components;
    signal.addEventListener('abort', () => this.#attempt.abort());
    let pauseMs = feedRetryMs.first;
    while (!signal.aborted) {
      this.#attempt = new AbortController();
      const begunMs = performance.now();
      for (const peer of peers.has(this.#site) ? [this.#site] : peers.connected()) {
        if (this.#attempt.signal.aborted) break;
        this.#source = peer;
        await this.#follow(peer).catch((error: unknown) => {
          log(() => `no feed of ${shortName(this.#site)} from ${shortName(peer)}: ${reasonOf(error)}`);
          if (isOffence(error)) conduct.offend(peer);
        });
      }
      this.#source = undefined;
      this.#feeds.lose(this.#site);
      if (performance.now() - begunMs > feedRetryMs.longest) pauseMs = feedRetryMs.first;
      await waitAtMost(pauseMs, this.#attempt.signal);
      pauseMs = this.#attempt.signal.aborted
        ? feedRetryMs.first
        : Math.min(feedRetryMs.longest, pauseMs * backOffFactor);
    }
  }

  #newestConnection(peer: PeerId): Connection | undefined {
    return this.#components.node
      .getConnections(peerIdFromString(peer))
      .findLast(({ status }) => status === 'open');
  }

  async #follow(peer: PeerId): Promise<void> {
    const { runId, node, conduct, onSend } = this.#components;
    const { signal } = this.#attempt;
    const connection = this.#newestConnection(peer);
    if (!connection || conduct.isRefused(peer)) return;
    const stream = await openStream(node, peer, feedProtocol, signal, connection);
    try {
      // A feed may idle for hours. The connection's pings detect a dead peer.
      const { source, sink } = new StreamDuplex(stream, {
        bufferMax: streamBufferBytes,
        stallMs: feedStallMs,
        expecting: () => false,
        signal,
      });
      const bytes = encodeCbor({ run: runId, site: this.#site });
      onSend?.({ protocol: feedProtocol, to: peer, bytes });
      sink([encode.single(bytes)]).catch((error: Error) => stream.abort(error));
      const framing = { maxDataLength: this.#feeds.bytesMax, maxLengthLength: framingBytesMax };
      for await (const statement of decode(this.#throttled(stream, source), framing))
        if (signal.aborted || !this.#feeds.take(this.#site, plainBytes(statement))) return;
    } finally {
      stream.abort(new NetworkError('the feed is over', { code: 'aborted' }));
    }
  }

  /** Withholds the stream's window while the download limit is exceeded. */
  async *#throttled(stream: Stream, source: AsyncIterable<Bytes>): AsyncGenerator<Bytes> {
    const { down } = this.#components.meter;
    for await (const bytes of source) {
      if (down.waitMs() > 0 && stream.readStatus === 'readable') {
        stream.pause();
        await down.ready(this.#attempt.signal);
        stream.resume();
      }
      yield bytes;
    }
  }
}
