/** For our other packages only: any release may change these. */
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
