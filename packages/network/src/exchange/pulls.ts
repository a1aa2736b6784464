/** What this node asks of others: blobs from whoever has them, ledger entries, states and notices from one peer. */
import { type Cid, createRandom, digestOfCid, type PeerId, type Random } from '@murmuration/base';
import { NetworkError } from '../errors.ts';
import type { ByteRate } from '../node/byte-rate.ts';
import type { AskComponents } from '../streams/ask.ts';
import { AnswerSize } from './answer-size.ts';
import { type DownloadProgress, fetchBlob } from './blob-client.ts';
import { type Entry, type EpochsPage, fetchEntries, fetchEpochs, fetchState } from './ledger-exchange.ts';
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

interface BlobOptions {
  readonly bytesMax: number;
  readonly from?: readonly PeerId[];
  readonly signal?: AbortSignal;
  onProgress?(progress: DownloadProgress): void;
}

/** One attempt at a blob. */
export type PullFrom = (sources: readonly PeerId[], signal: AbortSignal) => Promise<Uint8Array>;

export interface PullsInit {
  readonly runId: Cid;
  readonly notices: Notices | undefined;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
}

export interface PullsComponents extends AskComponents {
  /** What requests for blobs wait for. */
  readonly rate: ByteRate;
  connected(): readonly PeerId[];
  /** Pulls from these sources, or from better ones. */
  route(pull: PullFrom, sources: readonly PeerId[], signal: AbortSignal): Promise<Uint8Array>;
}

export class Pulls {
  readonly #init: PullsInit;
  readonly #components: PullsComponents;
  readonly #answerSize: AnswerSize;
  readonly #turns: Turns;
  readonly #self: PeerId;
  readonly #random: Random;

  constructor(init: PullsInit, components: PullsComponents) {
    this.#init = init;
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

  fetchBlob(cid: Cid, options: BlobOptions): Promise<Uint8Array> {
    return this.#pull(cid, options);
  }

  async downloadBlob(cid: Cid, sink: ChunkSink, options: BlobOptions): Promise<void> {
    await this.#pull(cid, options, sink);
  }

  async #pull(
    cid: Cid,
    { bytesMax, from = [], signal, onProgress }: BlobOptions,
    sink?: ChunkSink,
  ): Promise<Uint8Array> {
    this.#assertRunning();
    digestOfCid(cid);
    const sources = sourcesOf(from, this.#components.connected(), this.#random).filter(
      (peer) => peer !== this.#self,
    );
    const components = { ...this.#components, turns: this.#turns };
    const pull: PullFrom = (sources, signal) =>
      fetchBlob({ cid, bytesMax, sources, signal, sink, onProgress }, components);
    return this.#components.route(pull, sources, this.#signal(signal));
  }

  /** From one peer, with the bandwidth that other downloads leave. */
  async fetchSpare(from: PeerId, cid: Cid, { bytesMax, signal }: BlobOptions): Promise<Uint8Array> {
    this.#assertRunning();
    const { rate } = this.#components;
    return fetchBlob(
      { cid, bytesMax, sources: [from], signal: this.#signal(signal) },
      {
        ...this.#components,
        turns: this.#turns,
        rate: {
          ready: (until) => rate.spare(until),
          window: (usual) => (rate.bytesPerSecond === undefined ? usual : 1),
        },
      },
    );
  }

  fetchEpochs(
    peer: PeerId,
    from: number,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<EpochsPage | undefined> {
    this.#assertRunning();
    return fetchEpochs(
      { runId: this.#init.runId, peer, from, signal: this.#signal(options.signal) },
      this.#components,
    );
  }

  fetchState(
    peer: PeerId,
    height: number,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<Uint8Array | undefined> {
    this.#assertRunning();
    return fetchState(
      { runId: this.#init.runId, peer, height, signal: this.#signal(options.signal) },
      this.#components,
    );
  }

  async fetchEntries(
    peer: PeerId,
    fromHeight: number,
    options: {
      readonly countMax?: number;
      readonly signal?: AbortSignal;
      readonly opening?: Cid | undefined;
      readonly soon?: boolean;
    } = {},
  ): Promise<Entry[]> {
    this.#assertRunning();
    return fetchEntries(
      {
        runId: this.#init.runId,
        peer,
        from: fromHeight,
        countMax: options.countMax ?? this.#components.limits.entriesMax,
        opening: options.opening,
        size: options.soon ? this.#answerSize : undefined,
        signal: this.#signal(options.signal),
      },
      this.#components,
    );
  }

  async exchangeNotices(peer: PeerId): Promise<void> {
    this.#assertRunning();
    const { runId, notices, signal } = this.#init;
    if (notices) await exchangeNotices({ runId, peer, signal }, notices, this.#components);
  }

  #assertRunning(): void {
    if (this.#init.signal.aborted) throw new NetworkError('the network is stopped', { code: 'stopped' });
  }

  #signal(signal: AbortSignal | undefined): AbortSignal {
    return signal ? AbortSignal.any([signal, this.#init.signal]) : this.#init.signal;
  }
}
