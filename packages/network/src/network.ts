/**
 * One node in one run. `startNode` makes the libp2p node, whose streams `TrafficMeter` counts. `RunGossip` judges and
 * publishes messages. `Redial` holds on to configured addresses, `Discovery` finds the others in the DHT, `Rendezvous`
 * those behind NAT, `Meetings` asks those who connect for more, and `RunPeers` tells which connections belong to the run. `SurroundingsWatch` knows
 * where this node can be reached, and when the network changes. `Pulls` asks for blobs and ledger ranges, and handlers
 * answer; all share one `Conduct`: whoever sends rubbish on one protocol is refused on all. `Crowd` ranks and limits
 * connections in a run with pools. One signal, aborted by
 * `stop`, ends every loop and stream.
 */
import { setMaxListeners } from 'node:events';
import type { PeerId as Libp2pPeerId, PeerInfo } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { getNetConfig } from '@libp2p/utils';
import { createRandom, digestOfCid, type PeerId, thisRelease } from '@murmuration/base';
import { isAddress, parseAddress } from './addresses/address.ts';
import { isInOurNetwork } from './addresses/near-addresses.ts';
import { Conduct } from './connections/conduct.ts';
import { Discovery } from './connections/discovery.ts';
import { Redial } from './connections/redial.ts';
import { type Neighbour, RunPeers } from './connections/run-peers.ts';
import { CopyGuard } from './copies/copy-guard.ts';
import { createCopyProtocol } from './copies/copy-protocol.ts';
import {
  addressesMax,
  blobProtocol,
  copyProtocol,
  defaultLimits,
  isolatedMs,
  ledgerProtocol,
  meetingProtocol,
  muteMs,
  type NetworkLimits,
  noticeProtocol,
  outboundStreamsMax,
  poolProtocol,
  stopMs,
  watchMs,
} from './defaults.ts';
import { NetworkError } from './errors.ts';
import { createBlobProtocol } from './exchange/blob-server.ts';
import { createLedgerProtocol } from './exchange/ledger-exchange.ts';
import { createNoticeProtocol } from './exchange/notice-exchange.ts';
import { Pulls } from './exchange/pulls.ts';
import { FeedFollower } from './feeds/feed-follower.ts';
import { FeedServer } from './feeds/feed-server.ts';
import type { FeedNetwork, Feeds } from './feeds/feeds.ts';
import { RunGossip } from './gossip/gossip.ts';
import { MeshWatch } from './gossip/mesh-watch.ts';
import type { Network, NetworkComponents, NetworkInit } from './interface.ts';
import { createMeetingProtocol } from './meeting/meeting-protocol.ts';
import { Meetings } from './meeting/meetings.ts';
import type { Rates } from './node/byte-rate.ts';
import { topicOf } from './node/gossip-options.ts';
import { type Node, startNode } from './node/node.ts';
import { nodeKey } from './node/node-key.ts';
import { newStart } from './node/node-start.ts';
import { type Traffic, TrafficMeter } from './node/traffic.ts';
import type { OnSend } from './outgoing.ts';
import { Crowd } from './pool/crowd.ts';
import { createPoolProtocol } from './pool/pool-exchange.ts';
import type { PoolHandler, PoolNetwork, PoolNetworkInit, PoolRole } from './pool/pool-network.ts';
import { VolunteerAddresses } from './pool/volunteer-addresses.ts';
import { isolationOf } from './rendezvous/isolation.ts';
import { isRendezvousNode } from './rendezvous/nodes.ts';
import { type Rendezvous, startRendezvous } from './rendezvous/rendezvous.ts';
import type { RunComponents } from './streams/ask.ts';
import { createHandler, type RequestProtocol } from './streams/serve.ts';
import { type Uplink, UplinkMeter } from './streams/uplink.ts';
import { type Surroundings, SurroundingsWatch } from './surroundings.ts';
import { waitAtMost } from './wait-at-most.ts';
import { checkCertificate } from './websocket/transport.ts';

/** Where both are known, the line carries what the smaller one says. */
const slower = (measured: number | undefined, allowed: number | undefined): number | undefined =>
  measured === undefined || allowed === undefined ? (measured ?? allowed) : Math.min(measured, allowed);

const ofPeers = (addresses: readonly string[]): readonly string[] =>
  addresses.filter((address) => !isRendezvousNode(address));

class RunNetwork implements FeedNetwork, PoolNetwork {
  readonly peer: PeerId;
  readonly crowd: Crowd;
  readonly #addresses: VolunteerAddresses;
  readonly #node: Node;
  readonly #meter: TrafficMeter;
  readonly #uplink: UplinkMeter = new UplinkMeter();
  readonly #pulls: Pulls;
  readonly #gossip: RunGossip;
  readonly #peers: RunPeers;
  readonly #conduct: Conduct;
  readonly #discovery: Discovery;
  readonly #meetings: Meetings;
  readonly #stopping: AbortController;
  readonly #surroundings: SurroundingsWatch;
  readonly #redial: Redial;
  /** What all protocols and loops of this node work with. */
  readonly #shared: Shared;
  readonly #isExcluded: PoolNetworkInit['isExcluded'];
  #feedServer: FeedServer | undefined;
  #followers: readonly FeedFollower[] = [];
  #rendezvous: Rendezvous | undefined;
  #servePool: PoolHandler = () => Promise.reject(new Error('no handler'));
  #fetchesFromVolunteers = false;
  #lostPeerMs = performance.now();

  constructor(node: Node, init: PoolNetworkInit, components: NetworkComponents, parts: Parts) {
    const topic = topicOf(init.runId);
    this.peer = node.peerId.toString() as PeerId;
    this.#node = node;
    this.#meter = parts.meter;
    this.#conduct = parts.conduct;
    this.#stopping = parts.stopping;
    this.#surroundings = parts.surroundings;
    this.#isExcluded = init.isExcluded;
    this.#gossip = new RunGossip(
      node.services.gossip,
      topic,
      components.onMessage,
      parts.limits,
      components.onSend,
    );
    this.#peers = new RunPeers(node, {
      topic,
      watchMs,
      muteMs,
      onConnect: (peer) => {
        void this.#meetings.introduce(peer).catch(() => undefined);
        for (const follower of this.#followers) follower.met(peer);
        this.crowd.met(peer);
        if (this.crowd.hasPools) this.#discovery.noteArrival();
        components.onConnect?.(peer);
      },
      onRelease: (peer, release) => components.onRelease?.(peer, release),
      onDisconnect: (peer) => {
        this.#discovery.hurry();
        this.#rendezvous?.hurry?.(false);
        this.#lostPeerMs = performance.now();
        this.#feedServer?.look();
        components.onDisconnect?.(peer);
      },
    });
    const onSend: OnSend = (message) => {
      if (message.to) this.crowd.noteUse(message.to);
      components.onSend?.(message);
    };
    const shared = {
      ...parts,
      runId: init.runId,
      node,
      peers: this.#peers,
      onSend,
      signal: parts.stopping.signal,
    };
    const { own, near, reachability } = parts.surroundings;
    this.#shared = shared;
    this.#pulls = new Pulls({
      ...shared,
      notices: components.notices,
      rate: parts.meter.down,
      connected: () => [...this.connected(), ...(this.#fetchesFromVolunteers ? this.volunteers() : [])],
      route: (pull, sources, signal) => this.crowd.fetch(pull, sources, signal),
    });
    this.#addresses = new VolunteerAddresses(node);
    this.crowd = new Crowd({
      ...shared,
      near,
      isMember: (peer) => components.isMember?.(peer) ?? false,
      seek: () => this.#seek(),
    });
    this.#redial = new Redial({
      ...shared,
      random: createRandom(`${this.peer}/redial`),
      crowd: this.crowd,
      isOfOtherRun: (peer) => this.#meetings.isOfOtherRun(peer),
      onDial: (report) => components.onDial?.(report),
    });
    this.#discovery = new Discovery(init.runId, {
      ...shared,
      random: createRandom(`${this.peer}/discovery`),
      isVisitor: () => !this.#gossip.takesPart,
      crowd: this.crowd,
    });
    this.#meetings = new Meetings({
      ...shared,
      random: createRandom(`${this.peer}/meetings`),
      own,
      near,
      reachability,
      meet: (peer) => this.meet(peer),
    });
  }

  async start(init: PoolNetworkInit, components: NetworkComponents): Promise<void> {
    const shared = this.#shared;
    const { limits, copies, signal } = shared;
    const known = (init.knownAddresses ?? []).filter(isAddress);
    const served = { ...shared, rankOf: (peer: string) => this.crowd.rankOf(peer) };
    const paced = { ...served, rate: this.#meter.up };
    const streams = {
      maxInboundStreams: limits.servedStreamsPerPeer,
      maxOutboundStreams: outboundStreamsMax,
    };
    const blobs = createBlobProtocol(this.crowd.sources.holding(components.blobs), served, (transfer) =>
      this.#uplink.note(transfer),
    );
    const pool = createPoolProtocol(async (from, request) => this.#servePool(from, request));
    const ledger = createLedgerProtocol(init.runId, components.ledger, this.#conduct, limits, (ms) =>
      waitAtMost(ms, signal),
    );
    const meetings = createMeetingProtocol(shared);
    this.#peers.start(known);
    if (!init.isVisitor && !init.awaitsRole) this.#gossip.start();
    await this.#node.handle(blobProtocol, createHandler(blobs, paced), streams);
    await this.#node.handle(ledgerProtocol, createHandler(ledger, paced), streams);
    await this.#node.handle(meetingProtocol, createHandler(meetings, served), streams);
    await this.#node.handle(copyProtocol, createHandler(copies, served), streams);
    await this.#node.handle(poolProtocol, createHandler(pool, served), streams);
    if (components.notices) {
      const notices = createNoticeProtocol(init.runId, components.notices, (peer, bytes) =>
        waitAtMost(this.#conduct.spend(peer, bytes), signal),
      );
      await this.#node.handle(noticeProtocol, createHandler(notices, served), streams);
    }
    this.#rendezvous = await startRendezvous(init, {
      ...shared,
      crowd: this.crowd,
      isExcluded: init.isExcluded,
    });
    this.#redial.keep(ofPeers(init.bootstrap), true);
    this.dialKnown(known);
    this.#discovery.start();
    const mesh = new MeshWatch({
      ...shared,
      gossip: this.#gossip,
      traffic: () => this.#meter.traffic(),
      line: () => ({
        downBytesPerSecond: slower(this.#pulls.bytesPerSecond, this.#meter.down.bytesPerSecond),
        upBytesPerSecond: slower(this.#uplink.uplink().bytesPerSecond, this.#meter.up.bytesPerSecond),
      }),
      canFollowLedger: () => components.canFollowLedger?.() ?? false,
    });
    this.#surroundings.start({
      node: this.#node,
      meetings: this.#meetings,
      mesh,
      traffic: () => this.#meter.traffic(),
      isVolunteer: () => this.crowd.isVolunteer,
      onChange: (isNew) => this.#hurry(isNew),
    });
  }

  #hurry(isNewNetwork: boolean): void {
    this.#redial.hurry();
    this.#rendezvous?.hurry?.(isNewNetwork);
    this.#discovery.hurry();
  }

  #seek(): void {
    this.#hurry(false);
    for (const peer of this.connected()) void this.#meetings.introduce(peer).catch(() => undefined);
  }

  takePart(role: PoolRole | undefined): void {
    if (this.#stopping.signal.aborted) return;
    const wasVolunteer = this.crowd.isVolunteer;
    this.crowd.takePart(role);
    if (this.crowd.isVolunteer !== this.#gossip.takesPart) return;
    if (this.crowd.isVolunteer) {
      this.#gossip.stop();
      // Others count a peer that has left gossip for as long as it is connected.
      for (const peer of this.connected()) this.hangUp(peer);
      this.dialKnown(this.knownAddresses());
      return;
    }
    this.#gossip.start();
    if (wasVolunteer) this.#seek();
    else this.#discovery.hurry();
  }

  fetchFromVolunteers(isOn: boolean): void {
    this.#fetchesFromVolunteers = isOn;
  }

  servePool(handler: PoolHandler): void {
    this.#servePool = handler;
  }

  askPool: PoolNetwork['askPool'] = (peer, request, { signal } = {}) =>
    this.crowd.ask(
      peer,
      request,
      signal ? AbortSignal.any([signal, this.#stopping.signal]) : this.#stopping.signal,
    );
  pull: PoolNetwork['pull'] = (from, cid, options) => this.#pulls.fetchSpare(from, cid, options);
  addressesOf: PoolNetwork['addressesOf'] = (volunteer) => this.#addresses.of(volunteer);
  useSources: PoolNetwork['useSources'] = (sources) => this.crowd.sources.use(sources);
  volunteers: PoolNetwork['volunteers'] = () => this.crowd.volunteers();

  /** The newest first. Private ones of other networks are refused when they are dialled. */
  #dialable(known: readonly string[]): string[] {
    const newest = known.slice(-addressesMax).reverse();
    for (const address of newest.map(parseAddress))
      if (isInOurNetwork(address)) this.#surroundings.near.add(address);
    return newest;
  }

  dialKnown(addresses: readonly string[]): void {
    this.#redial.keep(this.#dialable(ofPeers(addresses).filter(isAddress)), false);
  }

  meet(peer: PeerInfo): void {
    void this.#discovery.meet(peer);
  }

  dropRefused(): void {
    for (const peer of this.#node.getPeers().map(String))
      if (this.#conduct.isRefused(peer)) this.hangUp(peer);
  }

  hangUp(peer: string): void {
    void this.#node.hangUp(peerIdFromString(peer)).catch(() => undefined);
  }

  addresses(): string[] {
    return this.#surroundings.own.all().map(String);
  }

  get port(): number | undefined {
    const [first] = this.#surroundings.own.listened();
    return first && getNetConfig(first).port;
  }

  isListening(): boolean {
    return this.#gossip.isListening();
  }

  connected(): PeerId[] {
    return this.#peers.connected();
  }

  neighbours(): Neighbour[] {
    return this.#peers.neighbours();
  }

  surroundings(): Surroundings {
    const dialled = this.#redial.reports();
    const rendezvous = this.#rendezvous?.nodes;
    const isAlone =
      this.connected().length === 0 &&
      !this.crowd.isSettled &&
      performance.now() - this.#lostPeerMs > (rendezvous ? isolatedMs.rendezvous : isolatedMs.direct);
    const obstacle = isAlone && (this.#rendezvous ? this.#rendezvous.obstacle : isolationOf(dialled));
    const isolation = this.#isExcluded?.() && this.connected().length === 0 ? 'excluded' : obstacle;
    return {
      ...this.#surroundings.current(),
      ...(dialled.length > 0 && { dialled }),
      ...(rendezvous && { rendezvous }),
      ...(isolation && { isolation }),
    };
  }

  knownAddresses(): string[] {
    return this.#peers.knownAddresses();
  }

  async publish(bytes: Uint8Array): Promise<void> {
    if (this.#stopping.signal.aborted) throw new NetworkError('the network is stopped', { code: 'stopped' });
    if (!this.crowd.isVolunteer) await this.#gossip.publish(bytes);
  }

  fetchBlob: Network['fetchBlob'] = (cid, options) => this.#pulls.fetchBlob(cid, options);
  downloadBlob: Network['downloadBlob'] = async (cid, sink, options) => {
    await this.#pulls.fetchBlob(cid, options, sink);
  };
  fetchEntries: Network['fetchEntries'] = (peer, from, options) =>
    this.crowd.needing([peer], () => this.#pulls.fetchEntries(peer, from, options));
  fetchEpochs: Network['fetchEpochs'] = (peer, from, options) => this.#pulls.fetchEpochs(peer, from, options);

  fetchState: Network['fetchState'] = (peer, height, options) =>
    this.#pulls.fetchState(peer, height, options);
  exchangeNotices: Network['exchangeNotices'] = (peer) => this.#pulls.exchangeNotices(peer);

  async carryFeeds(feeds: Feeds): Promise<void> {
    this.#feedServer = new FeedServer(feeds, this.#shared);
    await this.#feedServer.start();
    this.#followers = feeds.sites
      .filter((site) => site !== this.peer)
      .map((site) => new FeedFollower(site, feeds, this.#shared));
    this.#node.addEventListener('connection:open', ({ detail }) => {
      const peer = detail.remotePeer.toString() as PeerId;
      if (this.#peers.has(peer)) for (const follower of this.#followers) follower.met(peer);
    });
    for (const follower of this.#followers) void follower.run();
  }

  limitRates({ upBytesPerSecond, downBytesPerSecond }: Rates): void {
    this.#meter.up.limit(upBytesPerSecond);
    this.#meter.down.limit(downBytesPerSecond);
  }

  uplink(): Uplink {
    return this.#uplink.uplink();
  }

  traffic(): Traffic {
    return this.#meter.traffic();
  }

  async stop(): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    this.#peers.stop();
    this.#surroundings.stop();
    const stopped = this.#node.stop();
    const late = new AbortController();
    await Promise.race([stopped, waitAtMost(stopMs, late.signal)]);
    late.abort();
    for (const connection of this.#node.getConnections())
      connection.abort(new NetworkError('the node is stopping', { code: 'stopped' }));
    await Promise.all([stopped, this.#rendezvous?.stop?.()]);
  }
}

interface Parts {
  readonly copies: RequestProtocol;
  readonly limits: NetworkLimits;
  readonly meter: TrafficMeter;
  readonly conduct: Conduct;
  readonly stopping: AbortController;
  readonly surroundings: SurroundingsWatch;
}

interface Shared extends Parts, RunComponents {
  readonly peers: RunPeers;
  readonly onSend: OnSend;
}

/**
 * Starts a libp2p node for a run. Throws `NetworkError` `bad-seed`, `bad-address`, `bad-certificate` or `port-in-use`,
 * and then leaves nothing running.
 */
export function createNetwork(init: NetworkInit, components: NetworkComponents): Promise<Network> {
  return createRunNetwork(init, components);
}

export async function createRunNetwork(
  init: PoolNetworkInit,
  components: NetworkComponents,
): Promise<PoolNetwork & FeedNetwork> {
  const limits: NetworkLimits = { ...defaultLimits, ...init.limits };
  digestOfCid(init.runId);
  for (const address of [...init.listen, ...(init.announce ?? []), ...init.bootstrap]) parseAddress(address);
  checkCertificate(init);
  const stopping = new AbortController();
  setMaxListeners(0, stopping.signal);
  let network: RunNetwork | undefined;
  const meter = new TrafficMeter();
  const conduct = new Conduct(
    limits,
    (peer) => network?.hangUp(peer),
    () => performance.now(),
    (peer) => components.admits?.(peer as PeerId) ?? true,
  );
  const isRefused = (peer: Libp2pPeerId): boolean => conduct.isRefused(peer.toString());
  const surroundings = new SurroundingsWatch({
    announce: (init.announce ?? []).map(parseAddress),
    bootstrap: ofPeers(init.bootstrap).map(parseAddress),
    mapPort: init.mapPort ?? false,
    dht: init.dht,
    signal: stopping.signal,
  });
  /** Members have places that strangers cannot take. With pools, `Crowd` makes room for everybody. */
  const hasNoPlace = (peer: Libp2pPeerId): boolean =>
    !network?.crowd.hasPools &&
    node.getConnections().length >=
      limits.connectionsMax + (components.isMember?.(peer.toString() as PeerId) ? limits.memberPlaces : 0);
  const key = await nodeKey(init.seed);
  const start = newStart(Date.now());
  let copyGuard: CopyGuard | undefined;
  const node: Node = await startNode({
    ...init,
    key,
    start,
    release: init.release ?? thisRelease,
    own: surroundings.own,
    topic: topicOf(init.runId),
    limits,
    meter,
    gater: {
      denyDialMultiaddr: surroundings.denyDialMultiaddr,
      denyDialPeer: (peer) => isRefused(peer) || network?.crowd.wants(peer.toString()) === false,
      denyInboundEncryptedConnection: (peer) => isRefused(peer) || hasNoPlace(peer),
      denyOutboundEncryptedConnection: isRefused,
    },
    admitsGossip: async (connection) => (await copyGuard?.admits(connection)) ?? true,
    onLanPeer: (peer) => {
      for (const address of peer.multiaddrs) surroundings.near.add(address);
      network?.meet(peer);
    },
  });
  copyGuard = new CopyGuard({
    runId: init.runId,
    node,
    conduct,
    limits,
    onSend: components.onSend,
    signal: stopping.signal,
  });
  const copies = createCopyProtocol({
    runId: init.runId,
    start,
    key,
    onCopy: (copy) => components.onCopy?.(copy),
  });
  network = new RunNetwork(node, init, components, {
    limits,
    meter,
    conduct,
    stopping,
    surroundings,
    copies,
  });
  try {
    await network.start(init, components);
    return network;
  } catch (error) {
    await network.stop();
    throw error;
  }
}
