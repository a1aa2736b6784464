/** What this node asks of others: blobs from whoever has them, ledger entries, states and notices from one peer. */

import { type Cid, createRandom, digestOfCid, type PeerId, type Random } from '@murmuration/base';
import { NetworkError } from '../errors.ts';
import type { Network } from '../interface.ts';
import type { ByteRate } from '../node/byte-rate.ts';
import type { RunComponents } from '../streams/ask.ts';
import { AnswerSize } from './answer-size.ts';
import { type FetchComponents, fetchBlob } from './blob-client.ts';
import { fetchEntries, fetchEpochs, fetchState } from './ledger-exchange.ts';
import { exchangeNotices, type Notices } from './notice-exchange.ts';
import type { ChunkSink } from './pieces.ts';
import { Turns } from './turns.ts';

/**
 * Whom to ask for a blob, in order: of those that are said to have it first the connected ones, then who else is
 * connected, then those who must be dialled, because they may be behind a router.
 */
export function sourcesOf(from: readonly PeerId[], connected: readonly PeerId[], random: Random): PeerId[] {
  const isConnected = (peer: PeerId): boolean => connected.includes(peer);
  return [...new Set([...from.filter(isConnected), ...shuffled(connected, random), ...from])];
}

/** In another order, so that a blob is not always asked from the peer that connected first. */
function shuffled(peers: readonly PeerId[], random: Random): PeerId[] {
  const order = [...peers];
  for (let last = order.length - 1; last > 0; last--) {
    const other = random.below(last + 1);
    [order[last], order[other]] = [order[other] as PeerId, order[last] as PeerId];
  }
  return order;
}

type BlobOptions = Parameters<Network['fetchBlob']>[1];

/** One attempt at a blob. */
export type PullFrom = (sources: readonly PeerId[], signal: AbortSignal) => Promise<Uint8Array>;

export interface PullsComponents extends RunComponents {
  readonly notices: Notices | undefined;
  /** What requests for blobs wait for. */
  readonly rate: ByteRate;
  connected(): readonly PeerId[];
  /** Pulls from these sources, or from better ones. */
  route(pull: PullFrom, sources: readonly PeerId[], signal: AbortSignal): Promise<Uint8Array>;
}

export class Pulls {
  readonly #components: PullsComponents;
  readonly #answerSize: AnswerSize;
  readonly #turns: Turns;
  readonly #self: PeerId;
  readonly #random: Random;

  constructor(components: PullsComponents) {
    this.#components = components;
    this.#answerSize = new AnswerSize(components.limits.entriesBytesMax);
    this.#turns = new Turns(components.limits.pulledStreamsPerPeer);
    this.#self = components.node.peerId.toString() as PeerId;
    this.#random = createRandom(`${this.#self}/sources`);
  }

  /** What the line carried lately when it was asked for something long; absent until it was. */
  get bytesPerSecond(): number | undefined {
    return this.#answerSize.bytesPerSecond;
  }

  /** Into memory, unless there is a sink. */
  async fetchBlob(cid: Cid, options: BlobOptions, sink?: ChunkSink): Promise<Uint8Array> {
    const { bytesMax, from = [], onProgress } = options;
    const components = { ...this.#until(options.signal), turns: this.#turns };
    digestOfCid(cid);
    const sources = sourcesOf(from, components.connected(), this.#random).filter(
      (peer) => peer !== this.#self,
    );
    const pull: PullFrom = (sources, signal) =>
      fetchBlob({ cid, bytesMax, sources, signal, sink, onProgress }, components);
    return components.route(pull, sources, components.signal);
  }

  /** From one peer, with the bandwidth that other downloads leave. */
  async fetchSpare(from: PeerId, cid: Cid, options: BlobOptions): Promise<Uint8Array> {
    const { rate, signal, ...components } = this.#until(options.signal);
    const spare: FetchComponents['rate'] = {
      ready: (until) => rate.spare(until),
      window: (usual) => (rate.bytesPerSecond === undefined ? usual : 1),
    };
    return fetchBlob(
      { cid, bytesMax: options.bytesMax, sources: [from], signal },
      { ...components, turns: this.#turns, rate: spare },
    );
  }

  fetchEpochs: Network['fetchEpochs'] = (peer, from, { signal } = {}) =>
    fetchEpochs(peer, from, this.#until(signal));

  fetchState: Network['fetchState'] = (peer, height, { signal } = {}) =>
    fetchState(peer, height, this.#until(signal));

  fetchEntries: Network['fetchEntries'] = async (peer, from, { countMax, opening, soon, signal } = {}) =>
    fetchEntries(
      { peer, from, countMax, opening, size: soon ? this.#answerSize : undefined },
      this.#until(signal),
    );

  async exchangeNotices(peer: PeerId): Promise<void> {
    const { notices, ...components } = this.#until();
    if (notices) await exchangeNotices(peer, notices, components);
  }

  /** The components for a request that ends with the caller's signal, or when the node stops. */
  #until(signal?: AbortSignal): PullsComponents {
    const stopping = this.#components.signal;
    if (stopping.aborted) throw new NetworkError('the network is stopped', { code: 'stopped' });
    return { ...this.#components, signal: signal ? AbortSignal.any([signal, stopping]) : stopping };
  }
}
