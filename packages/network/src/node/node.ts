/** Builds and starts the libp2p node: transports, limits, services. */
import { noise } from '@chainsafe/libp2p-noise';
import type { GossipSub } from '@libp2p/gossipsub';
import { type Identify, identify } from '@libp2p/identify';
import type { Connection, ConnectionGater, Libp2p, PeerInfo, PrivateKey, Upgrader } from '@libp2p/interface';
import { type KadDHT, kadDHT, passthroughMapper } from '@libp2p/kad-dht';
import { mdns } from '@libp2p/mdns';
import { type Ping, ping } from '@libp2p/ping';
import { tcp } from '@libp2p/tcp';
import type { Cid, Release } from '@murmuration/base';
import { createLibp2p, type Libp2pOptions } from 'libp2p';
import { parseAddress } from '../addresses/address.ts';
import type { OwnAddresses } from '../addresses/own-addresses.ts';
import {
  dhtProtocol,
  firstSelfWalkMs,
  type NetworkLimits,
  parallelDialsMax,
  peerRecordMs,
  pingIntervalMs,
  pingStreamsMax,
  pingTimeoutMs,
  poolPlacesMax,
  providerCleanupMs,
  providerMs,
  rememberedMax,
  waitingDialsMax,
  walkPaths,
} from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import type { CertificateFiles } from '../websocket/certificate.ts';
import { webSockets } from '../websocket/transport.ts';
import { formatAgent } from './agent.ts';
import { BoundedDatastore } from './bounded-datastore.ts';
import { DialFloor } from './dial-floor.ts';
import { gossipOptions } from './gossip-options.ts';
import { guardedGossip } from './guarded-gossip.ts';
import { createMuxer } from './muxer.ts';
import type { NodeStart } from './node-start.ts';
import { privateNetwork } from './private-network.ts';
import { skipRepeatedProtocolNotes } from './protocol-notes.ts';
import type { TrafficMeter } from './traffic.ts';

/** The ways to carry a connection. libp2p takes for each address the one that understands it. */
const transports = (
  socketsMax: number,
  tls: CertificateFiles | undefined,
  floor: DialFloor,
): NonNullable<Libp2pOptions['transports']> =>
  [
    tcp({
      dialOpts: { noDelay: true },
      listenOpts: { noDelay: true },
      maxConnections: socketsMax,
    }),
    webSockets({ tls, socketsMax }),
  ].map((create) => (components) => floor.guard(create(components), components.events));

/** The libp2p services that every node runs. */
export type Services = {
  readonly identify: Identify;
  readonly ping: Ping;
  readonly dht: KadDHT;
  readonly gossip: GossipSub;
  /** For streams that no transport has opened. */
  readonly upgrading: { readonly upgrader: Upgrader };
};
/** A libp2p node with our services. */
export type Node = Libp2p<Services>;

export interface NodeInit {
  readonly runId: Cid;
  readonly key: PrivateKey;
  /** That of a closed run. */
  readonly secret?: Uint8Array | undefined;
  /** What the node says that it is. */
  readonly release: Release;
  readonly start: NodeStart;
  readonly listen: readonly string[];
  readonly tls?: CertificateFiles | undefined;
  /** Tells others where the node can be reached. */
  readonly own: OwnAddresses;
  readonly mdns: boolean;
  readonly topic: string;
  readonly limits: NetworkLimits;
  readonly meter: TrafficMeter;
  readonly gater: ConnectionGater;
  readonly isExcluded?: (() => boolean) | undefined;
  /** Whether gossip may hear what comes by a connection. */
  readonly admitsGossip: (connection: Connection) => Promise<boolean>;
  /** Called for each peer that mDNS finds on the LAN; only peers of this run answer to its name. */
  readonly onLanPeer: (peer: PeerInfo) => void;
}

/** A DNS label of at most 63 characters that only peers of one run share. */
const serviceTagOf = (runId: Cid): string => `_murmur-${runId.slice(-24)}._udp.local`;

const createServices = (init: NodeInit) => ({
  own: init.own.service,
  upgrading: ({ upgrader }: Services['upgrading']) => ({ upgrader }),
  identify: identify(),
  ping: ping({ maxInboundStreams: pingStreamsMax.inbound, maxOutboundStreams: pingStreamsMax.outbound }),
  dht: kadDHT({
    protocol: dhtProtocol,
    peerInfoMapper: passthroughMapper,
    clientMode: false,
    reprovide: { validity: providerMs, interval: providerCleanupMs },
    alpha: walkPaths,
    initialQuerySelfInterval: firstSelfWalkMs,
    allowQueryWithZeroPeers: true,
  }),
  gossip: guardedGossip(gossipOptions(init.topic), init.admitsGossip),
});

async function createNode(init: NodeInit): Promise<Node> {
  const { limits } = init;
  const maxConnections = limits.connectionsMax + limits.memberPlaces + poolPlacesMax;
  const createMdns: ReturnType<typeof mdns> = (components) => {
    const discovery = mdns({ serviceTag: serviceTagOf(init.runId) })(components);
    discovery.addEventListener('peer', (event) => init.onLanPeer(event.detail));
    return discovery;
  };
  return createLibp2p({
    start: false,
    ...(init.secret ? { connectionProtector: privateNetwork(init.secret) } : {}),
    datastore: new BoundedDatastore(rememberedMax),
    privateKey: init.key,
    nodeInfo: {
      name: 'murmuration',
      version: init.release.version,
      userAgent: formatAgent(init.release, init.start),
    },
    addresses: {
      listen: init.listen.map((address) => parseAddress(address).toString()),
      announceFilter: () => init.own.announced(),
    },
    transports: transports(
      2 * limits.connectionsMax + poolPlacesMax,
      init.tls,
      new DialFloor(limits, init.isExcluded),
    ),
    connectionEncrypters: [noise()],
    streamMuxers: [() => createMuxer(init.meter)],
    connectionManager: {
      maxConnections,
      inboundConnectionThreshold: limits.inboundPerHostMax,
      // Counted over all hosts. After a restart everybody returns at once, and only its handshake shows who is a member.
      maxIncomingPendingConnections: maxConnections,
      maxParallelDials: parallelDialsMax,
      maxDialQueueLength: waitingDialsMax,
      dialTimeout: limits.dialTimeoutMs,
      addressDialTimeout: limits.dialTimeoutMs,
    },
    connectionMonitor: {
      pingInterval: pingIntervalMs,
      pingTimeout: { minTimeout: pingTimeoutMs, maxTimeout: pingTimeoutMs },
    },
    connectionGater: { denyDialMultiaddr: () => false, ...init.gater },
    peerStore: { maxAddressAge: 2 * providerMs, maxPeerAge: peerRecordMs },
    ...(init.mdns ? { peerDiscovery: [createMdns] } : {}),
    services: createServices(init),
  });
}

/** Starts the node; rejects with `port-in-use` or `bad-address` and leaves nothing running. */
export async function startNode(init: NodeInit): Promise<Node> {
  const node = await createNode(init);
  skipRepeatedProtocolNotes(node.peerStore);
  try {
    await node.start();
    return node;
  } catch (cause) {
    await Promise.resolve(node.stop()).catch(() => undefined);
    throw listenError(init.listen, cause);
  }
}

export function listenError(listen: readonly string[], cause: unknown): NetworkError {
  const reason = reasonOf(cause);
  const address = listen.find((candidate) => reason.includes(`${candidate}:`)) ?? listen.join(', ');
  if (reason.includes('EADDRINUSE'))
    return new NetworkError(
      `Cannot listen on ${address}: another program is using this port.`,
      { code: 'port-in-use', address },
      { cause },
    );
  if (reason.includes('EACCES') && Number(/\/tcp\/(\d+)/.exec(address)?.[1]) >= 1_024)
    return new NetworkError(
      `Cannot listen on ${address}: the system has reserved this port, as Windows does for Hyper-V, WSL and Docker.`,
      { code: 'port-in-use', address },
      { cause },
    );
  if (reason.includes('EACCES'))
    return new NetworkError(
      `Cannot listen on ${address}: permission denied. Ports below 1024 need privileges: on Linux, run ` +
        '`sudo sysctl net.ipv4.ip_unprivileged_port_start=443`, or use a higher port behind a reverse proxy.',
      { code: 'bad-address', address },
      { cause },
    );
  const why = reason.includes('EADDRNOTAVAIL')
    ? 'this machine does not have that address'
    : (/ Error: (.*)/.exec(reason)?.[1] ?? reason);
  return new NetworkError(
    `Cannot listen on ${address}: ${why}.`,
    { code: 'bad-address', address },
    { cause },
  );
}
