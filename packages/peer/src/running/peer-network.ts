import type { Cid, PeerId } from '@murmuration/base';
import {
  joinNotices,
  type NetworkComponents,
  type NetworkInit,
  type Notices,
  type OnSend,
} from '@murmuration/network';
import { provisionalEntries } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { Admission } from '../connecting/admission.ts';
import { DialNews } from '../connecting/dial-news.ts';
import { openAtUsualPort } from '../connecting/listen-addresses.ts';
import { ReachNews } from '../connecting/reach-news.ts';
import { rendezvousOf } from '../connecting/rendezvous.ts';
import { knownAddresses, saveAddresses, saveLinkFacts, savePort } from '../connecting/saved-addresses.ts';
import { saveAddressesEveryMs } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { LedgerIndex } from '../ledger/ledger-index.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import type { RunNetwork } from '../ports.ts';
import { SentNotes } from '../sent/note-sent.ts';
import type { PeerScope } from './attachment.ts';

export interface PeerNetworkInit {
  /** The first run of the chain, whose network all later ones share. */
  readonly runId: Cid;
  /** That of a closed run. */
  readonly secret: Uint8Array | undefined;
  readonly onSend: OnSend | undefined;
  /** Called once the peer listens: a folder whose peer could not even do that is nobody's. */
  enter(): void;
}

interface PeerNetworkComponents extends PeerScope {
  readonly admission: Admission;
  readonly handlers: Pick<NetworkComponents, 'onMessage' | 'onCopy' | 'onRelease'>;
}

/** How a data directory's peer reaches others, and is reached. */
export function networkInitOf(config: PeerConfig, store: Store): Omit<NetworkInit, 'runId' | 'listen'> {
  const { announce, tls, mdns, mapPort, dht } = config;
  return {
    seed: store.identity.seed,
    announce,
    tls,
    ...rendezvousOf(config),
    mdns,
    mapPort: mapPort ?? mdns,
    ...(dht === 'auto' ? {} : { dht }),
    knownAddresses: knownAddresses(store),
  };
}

/** The peer's network node. It serves the store and the features, saves addresses, and logs what it sends. */
export class PeerNetwork {
  readonly sent: SentNotes;
  readonly #init: PeerNetworkInit;
  readonly #peer: PeerNetworkComponents;
  readonly #dials: DialNews;
  readonly #reach: ReachNews;
  #current: RunNetwork | undefined;

  constructor(init: PeerNetworkInit, peer: PeerNetworkComponents) {
    this.#init = init;
    this.#peer = peer;
    this.#dials = new DialNews(peer.onEvent);
    this.#reach = new ReachNews(peer.onEvent);
    this.sent = new SentNotes(peer.store, (part) =>
      peer
        .attachments()
        .map((each) => each.blobs?.()?.wholeOf(part))
        .find(Boolean),
    );
  }

  get current(): RunNetwork | undefined {
    return this.#current;
  }

  async start(): Promise<void> {
    const { life, clock, store, onEvent } = this.#peer;
    const network = await this.#open(this.#init.secret);
    life.defer(() => this.#close());
    this.#init.enter();
    if (network.port !== undefined) savePort(store, network.port);
    await this.#saveAddresses();
    life.defer(() => this.#saveAddresses());
    life.every(clock, saveAddressesEveryMs, () => this.#saveAddresses());
    onEvent({
      kind: 'listening',
      peer: network.peer,
      runId: store.runId as Cid,
      addresses: network.addresses(),
    });
    this.#dials.noteStart(network.surroundings());
    for (const each of this.#peer.attachments()) each.onNetwork?.(network);
  }

  async reconnect(): Promise<void> {
    await this.#saveAddresses();
    await this.#close();
    const network = await this.#open(this.#peer.store.runSecret);
    for (const each of this.#peer.attachments()) each.onNetwork?.(network);
  }

  look({ surroundings, traffic, members, votes }: PeerStatus): void {
    const waits = this.#peer.view() ? members > 1 || !votes : !this.#peer.settings();
    this.#reach.noteReach(surroundings);
    this.#reach.noteIsolation(surroundings, this.#current?.addresses() ?? [], waits && !this.#isOver);
    this.sent.noteTraffic(traffic);
  }

  get #isOver(): boolean {
    const view = this.#peer.session()?.view ?? this.#peer.view();
    const isOver = this.#peer.attachments().some((each) => each.isOver?.());
    return isOver || view?.phase === 'ended' || view?.converged === true;
  }

  async #open(secret: Uint8Array | undefined): Promise<RunNetwork> {
    const { config, store, admission, createNetwork, limits } = this.#peer;
    const init = {
      ...networkInitOf(config, store),
      awaitsRole: trainsWith(config),
      isExcluded: () => !admission.hears(store.identity.peer),
      runId: this.#init.runId,
      secret,
    };
    const network = await openAtUsualPort(config.listen, store, (listen) =>
      createNetwork({ ...init, listen }, this.#served()),
    );
    network.limitRates(limits());
    this.sent.restartTraffic();
    this.#current = network;
    return network;
  }

  #served(): NetworkComponents {
    const { store, admission, attachments, session, handlers } = this.#peer;
    const index = (): LedgerIndex => new LedgerIndex(store, store.runId ?? this.#init.runId);
    const notices = (): Notices => joinNotices(...attachments().flatMap((each) => each.notices ?? []));
    return {
      ...handlers,
      ledger: {
        entries: (from, countMax, bytesMax, opening) =>
          opening
            ? provisionalEntries(store.records(), opening, from, countMax)
            : store.chainEntries(from, countMax, bytesMax),
        state: (height) => store.state(height) ?? index().state(height),
        epochs: (from) => index().offer(from),
      },
      blobs: {
        openBlob: async (cid) =>
          attachments().flatMap((each) => each.blobs?.()?.open(cid) ?? [])[0] ?? store.openBlob(cid),
      },
      notices: { list: () => notices().list(), take: (from, received) => notices().take(from, received) },
      admits: (peer) => admission.admits(peer),
      isMember: (peer) => session()?.view.members.includes(peer) ?? false,
      canFollowLedger: () => session()?.canFollowLedger ?? false,
      onDial: (report) => admission.hears(store.identity.peer) && this.#dials.note(report, this.#isOver),
      onConnect: (peer) => this.#peerChanged(peer, 'connected'),
      onDisconnect: (peer) => this.#peerChanged(peer, 'disconnected'),
      onSend: (message) => {
        this.sent.note(message);
        this.#init.onSend?.(message);
      },
    };
  }

  #peerChanged(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    const { session, onEvent, onFailure } = this.#peer;
    if (this.#current && this.#reach.noteNeighbors(this.#current)) this.#saveAddresses().catch(onFailure);
    onEvent({ kind, peer });
    // A peer that has gone exchanges notices when it connects again.
    if (kind === 'connected') this.#current?.exchangeNotices(peer).catch(() => undefined);
    session()?.loop.post({ kind, peer });
  }

  async #saveAddresses(): Promise<void> {
    const { store, config } = this.#peer;
    const network = this.#current;
    if (!network) return;
    saveLinkFacts(store, {
      rendezvous: network.surroundings().rendezvous,
      isUnconfirmed: !this.#reach.isConfirmed,
    });
    saveAddresses(store, {
      own: network.addresses(),
      announced: config.announce,
      known: network.knownAddresses(),
      connected: network.connected(),
    });
  }

  async #close(): Promise<void> {
    await this.#current?.stop();
    if (this.#current) this.sent.noteTraffic(this.#current.traffic());
  }
}
