/** What a node needs to be told and given, and what it does for its owner. */
import type { Cid, PeerId, Release } from '@murmuration/base';
import type { DialReport } from './connections/redial.ts';
import type { Neighbour } from './connections/run-peers.ts';
import type { RunningCopy } from './copies/copy-protocol.ts';
import type { NetworkLimits } from './defaults.ts';
import type { DownloadProgress } from './exchange/blob-client.ts';
import type { BlobSource } from './exchange/blob-server.ts';
import type { LedgerSource } from './exchange/ledger-exchange.ts';
import type { Notices } from './exchange/notice-exchange.ts';
import type { ChunkSink } from './exchange/pieces.ts';
import type { Verdict } from './gossip/gossip.ts';
import type { Rates } from './node/byte-rate.ts';
import type { Traffic } from './node/traffic.ts';
import type { OnSend } from './outgoing.ts';
import type { Uplink } from './streams/uplink.ts';
import type { Surroundings } from './surroundings.ts';
import type { CertificateFiles } from './websocket/certificate.ts';

/** The options of `createNetwork`: identity, listen addresses and peer discovery. */
export interface NetworkInit {
  readonly runId: Cid;
  /** 32-byte seed of the Ed25519 key. */
  readonly seed: Uint8Array;
  /** The 32-byte pre-shared key required to connect to a closed run. */
  readonly secret?: Uint8Array | undefined;
  readonly listen: readonly string[];
  /**
   * Multiaddrs where others reach this peer though it does not listen there: a forwarded port, a cloud's public
   * address.
   */
  readonly announce?: readonly string[];
  /** The certificate for `/tls/ws` addresses in `listen`. */
  readonly tls?: CertificateFiles | undefined;
  /** Multiaddrs with or without /p2p/…; dialled again and again until they answer, and when they are lost. */
  readonly bootstrap: readonly string[];
  /** Whether to contact the HyperDHT nodes that `bootstrap` names as UDP multiaddrs, and punch holes. Default no. */
  readonly rendezvous?: boolean | undefined;
  /** The public `HOST:PORT` at which this machine is such a node. */
  readonly rendezvousServe?: string | undefined;
  readonly mdns: boolean;
  /**
   * Whether this node is a temporary client: it receives no gossip, and peers neither count nor remember it. `false`
   * by default.
   */
  readonly isVisitor?: boolean;
  /** Whether to request port forwarding from the router; `false` by default. */
  readonly mapPort?: boolean;
  /** DHT server or client. By default a server unless nobody on the internet could reach it. */
  readonly dht?: 'server' | 'client';
  /** Multiaddrs saved from earlier starts. */
  readonly knownAddresses?: readonly string[];
  /** The version to advertise; by default the actual one. */
  readonly release?: Release;
  /** Overrides of `defaultLimits`, one by one. */
  readonly limits?: Partial<NetworkLimits>;
}

/** The dependencies of `createNetwork`: blobs and ledger entries to serve, a gossip validator, and callbacks. */
export interface NetworkComponents {
  readonly blobs: BlobSource;
  readonly ledger: LedgerSource;
  /**
   * Validates each gossip message (≤ 16 KiB) by `from`, whose signature is already verified. `accept` forwards it,
   * `reject` penalizes the delivering peer, and `ignore` does neither. Throwing counts as `ignore`.
   */
  onMessage(from: PeerId, bytes: Uint8Array): Verdict | Promise<Verdict>;
  /** Whether a peer may connect, in either direction; asked at each connection. Absent: everybody may. */
  admits?(peer: PeerId): boolean;
  /** Absent: no notices are exchanged. */
  readonly notices?: Notices;
  onConnect?(peer: PeerId): void;
  onDisconnect?(peer: PeerId): void;
  /** Whether a peer is a member of the run; members have reserved connection slots. */
  isMember?(peer: PeerId): boolean;
  /** Whether the ledger alone suffices for the caller, so that a low-bandwidth node can skip gossip. */
  canFollowLedger?(): boolean;
  /** Receives the result of dialing a `bootstrap` address. */
  onDial?(report: DialReport): void;
  /** Another node with our key is in the run, as its own signature shows. The one that started later must stop. */
  onCopy?(copy: RunningCopy): void;
  /** Receives a connected peer's version, once per connection, after `onConnect`. */
  onRelease?(peer: PeerId, release: Release): void;
  /** Called before each message is sent. */
  readonly onSend?: OnSend;
}

/** A running node of one peer in one run. */
export interface Network {
  readonly peer: PeerId;
  /** The first port that this node listens on. */
  readonly port: number | undefined;
  /** This node's multiaddrs with /p2p/<id>, the most widely reachable first. */
  addresses(): string[];
  /** This node's reachability, other peers' dial attempts, and the port mapping. */
  surroundings(): Surroundings;
  /** Whether the node receives gossip; with too little bandwidth, it follows the ledger instead. */
  isListening(): boolean;
  /** Peers of this run that are connected now. */
  connected(): PeerId[];
  /** The connected peers, with connection details. */
  neighbours(): Neighbour[];
  /** Multiaddrs of this run's peers, to save for the next start. */
  knownAddresses(): string[];
  /** Dials these multiaddrs as it does `knownAddresses`; what is no multiaddr is ignored. */
  dialKnown(addresses: readonly string[]): void;
  /**
   * Gossip to the run's topic, to nobody if nobody is connected; own messages do not come back. Rejects with
   * `NetworkError` `too-long` above 16 KiB.
   */
  publish(bytes: Uint8Array): Promise<void>;
  /**
   * Pulls a blob, checked; tries `from` first, then other connected peers of the run. `NetworkError` `unavailable` |
   * `too-long` | `aborted`. `too-long` is certain for a blob of several chunks (its manifest says so); for a single
   * chunk it is what the sources claim, and none of them delivered.
   */
  fetchBlob(
    cid: Cid,
    options: {
      readonly bytesMax: number;
      readonly from?: readonly PeerId[];
      readonly signal?: AbortSignal;
      onProgress?(progress: DownloadProgress): void;
    },
  ): Promise<Uint8Array>;
  /**
   * Pulls a long blob like `fetchBlob`, from several sources at once, but hands its chunks to `sink` as they come and
   * asks for none that it has. Rejects like `fetchBlob`, or with what the sink throws.
   */
  downloadBlob(
    cid: Cid,
    sink: ChunkSink,
    options: {
      readonly bytesMax: number;
      readonly from?: readonly PeerId[];
      readonly signal?: AbortSignal;
      onProgress?(progress: DownloadProgress): void;
    },
  ): Promise<void>;
  /**
   * Pulls ledger entries from one peer, contiguous from `fromHeight`; as many as one answer holds (256 entries, 1 MiB).
   * Bytes are not interpreted. `NetworkError` `unavailable` | `bad-message` | `timeout` | `aborted`.
   */
  fetchEntries(
    peer: PeerId,
    fromHeight: number,
    options?: {
      readonly countMax?: number;
      readonly signal?: AbortSignal;
      readonly opening?: Cid | undefined;
      /** Limits the response to a few seconds of transfer at the recent bandwidth. */
      readonly soon?: boolean;
    },
  ): Promise<{ readonly height: number; readonly bytes: Uint8Array }[]>;
  /**
   * The ledger state after the block of a height, from one peer; `undefined` if it has none. Bytes are not interpreted.
   * Rejects like `fetchEntries`.
   */
  fetchState(
    peer: PeerId,
    height: number,
    options?: { readonly signal?: AbortSignal },
  ): Promise<Uint8Array | undefined>;
  /**
   * Some ends of epochs from a place on, and the height of the recent block that all of them lead to; `undefined` if the
   * peer offers none. Rejects like `fetchEntries`.
   */
  fetchEpochs(
    peer: PeerId,
    from: number,
    options?: { readonly signal?: AbortSignal },
  ): Promise<{ readonly height: number; readonly steps: readonly Uint8Array[] } | undefined>;
  /**
   * Exchanges notices with a peer. Throws `NetworkError` `unavailable`,
   * `bad-message`, `timeout`, `aborted`.
   */
  exchangeNotices(peer: PeerId): Promise<void>;
  /** Disconnects the peers that `admits` refuses; call it after the admission rules change. */
  dropRefused(): void;
  /** Limits the average bandwidth: blob and ledger transfers are throttled, gossip and votes are not. */
  limitRates(rates: Rates): void;
  traffic(): Traffic;
  uplink(): Uplink;
  stop(): Promise<void>;
}
