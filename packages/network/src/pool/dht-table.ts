/** A newcomer serves the DHT until it has the run's settings. If it stayed in routing tables, every walk would dial volunteers. */
import type { PeerId as Libp2pPeerId, TypedEventTarget } from '@libp2p/interface';
import { dhtProtocol } from '../defaults.ts';
import type { Node } from '../node/node.ts';

/** What libp2p's interface of the DHT leaves out. */
interface RoutingTable extends TypedEventTarget<{ 'peer:add': CustomEvent<Libp2pPeerId> }> {
  /** Has libp2p redial the closest peers that were ever in the table. */
  readonly closestPeerTagger?: { stop(): void };
  add(peer: Libp2pPeerId): Promise<void>;
  remove(peer: Libp2pPeerId): Promise<void>;
}

/** Keeps those out who do not belong. Returns the function to call when that changes for a peer. */
export function guardDhtTable(node: Node, belongs: (peer: string) => boolean): (peer: Libp2pPeerId) => void {
  const { routingTable } = node.services.dht as unknown as { readonly routingTable: RoutingTable };
  const tagger = routingTable.closestPeerTagger;
  if (typeof tagger?.stop !== 'function')
    throw new TypeError('expected the private closestPeerTagger of @libp2p/kad-dht');
  const place = async (peer: Libp2pPeerId): Promise<void> => {
    if (!belongs(peer.toString())) {
      tagger.stop();
      await routingTable.remove(peer);
      await node.peerStore.merge(peer, { tags: { 'keep-alive-kad-dht': undefined } });
    } else if ((await node.peerStore.get(peer)).protocols.includes(dhtProtocol)) await routingTable.add(peer);
  };
  const review = (peer: Libp2pPeerId): void => void place(peer).catch(() => undefined);
  routingTable.addEventListener('peer:add', ({ detail }) => {
    if (!belongs(detail.toString())) review(detail);
  });
  return review;
}
