/**
 * The libp2p node of one peer in one run: finds the others by the DHT (and mDNS on the LAN), gossips small signed
 * messages, pulls blobs and ledger ranges, serves what it has.
 *
 * @example
 * const network = await createNetwork({ runId, seed, listen: ['/ip4/127.0.0.1/tcp/0'], bootstrap: [], mdns: false },
 *   { blobs: store, ledger, onMessage: () => 'accept' });
 * await network.publish(bytes);
 */
export { type Cid, nameBlob, type PeerId, parseCid, type Release } from '@murmuration/base';
export { parseAddress, type Reach, reachOf } from './addresses/address.ts';
export type { DialOutcome } from './addresses/dial-outcome.ts';
export { everywhere, freePort } from './addresses/listening.ts';
export { isInOurNetwork } from './addresses/near-addresses.ts';
export { hostBehindRouter, type PortMapping } from './addresses/port-mapping.ts';
export type { Reachability } from './addresses/reachability.ts';
export { isWebSocket } from './addresses/websocket-endpoint.ts';
export type { DialReport } from './connections/redial.ts';
export type { Neighbour } from './connections/run-peers.ts';
export type { RunningCopy } from './copies/copy-protocol.ts';
export { defaultLimits, gossipBytesMax, type NetworkLimits } from './defaults.ts';
export { NetworkError, type NetworkErrorCode } from './errors.ts';
export type { DownloadProgress } from './exchange/blob-client.ts';
export type { ServedBlob } from './exchange/blob-server.ts';
export { decodeRequest as blobAskedFor } from './exchange/blob-wire.ts';
export { joinNotices, type Notices } from './exchange/notice-exchange.ts';
export type { ChunkSink } from './exchange/pieces.ts';
export type { Verdict } from './gossip/gossip.ts';
export type { Network, NetworkComponents, NetworkInit } from './interface.ts';
export { createLog, type Log, shortName } from './log.ts';
export { createNetwork } from './network.ts';
export type { Traffic } from './node/traffic.ts';
export type { OnSend, Outgoing } from './outgoing.ts';
export type { Uplink } from './streams/uplink.ts';
export type { Surroundings } from './surroundings.ts';
export { proxiedGet } from './websocket/proxied-get.ts';
export { checkCertificate } from './websocket/transport.ts';

// For our other packages. The npm package and the manual leave these out.

export { blobProtocol } from './defaults.ts';
export type { FeedNetwork } from './feeds/feeds.ts';
export { createRunNetwork } from './network.ts';
export type { Rates } from './node/byte-rate.ts';
export type { PoolNetwork, PoolNetworkInit } from './pool/pool-network.ts';
export { isUnanswered } from './rendezvous/isolation.ts';
export {
  defaultRendezvous,
  isRendezvousNode,
  rendezvousHosts,
  rendezvousNodeOf,
} from './rendezvous/nodes.ts';
