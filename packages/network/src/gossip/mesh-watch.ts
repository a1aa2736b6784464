/** Keeps the number of our neighbours in the mesh to what `meshSize` says, as lines, peers and their reach change. */
import { peerIdFromString } from '@libp2p/peer-id';
import { isPublic } from '../addresses/address.ts';
import type { RunPeers } from '../connections/run-peers.ts';
import { congestedMs, meshDegreeHigh, meshDegreeHub, meshSizeMs } from '../defaults.ts';
import { limited } from '../limited.ts';
import { createLog } from '../log.ts';
import type { Node } from '../node/node.ts';
import type { Traffic } from '../node/traffic.ts';
import type { RunGossip } from './gossip.ts';
import { GossipRateMeter, type Line, type MeshSize, meshSize, usualMesh } from './mesh-size.ts';

const log = createLog('network:mesh');

export interface MeshWatchComponents {
  readonly node: Node;
  readonly peers: RunPeers;
  readonly gossip: RunGossip;
  readonly signal: AbortSignal;
  traffic(): Traffic;
  line(): Line;
  /** Whether the ledger alone would tell what our owner must know. */
  canFollowLedger(): boolean;
}

/** What is known of our own reach. */
export interface OwnReach {
  readonly isOnInternet: boolean;
  /** Whether nobody beyond our own network can dial us. */
  readonly isLeaf: boolean;
}

export class MeshWatch {
  readonly #components: MeshWatchComponents;
  readonly #rate: GossipRateMeter = new GossipRateMeter();
  #size: MeshSize = usualMesh;
  #pings = 0;
  #lookedMs = Number.NEGATIVE_INFINITY;

  constructor(components: MeshWatchComponents) {
    this.#components = components;
  }

  /** On another line nothing that was measured holds. */
  reset(): void {
    this.#size = usualMesh;
  }

  /**
   * Somebody has connected, perhaps from behind a router: whoever is refused as a neighbour may not ask again for a
   * minute, so there must be room before the next look.
   */
  makeRoom(): void {
    if (this.#size.max < meshDegreeHigh) return;
    const max = Math.min(meshDegreeHub, meshDegreeHigh + this.#components.node.getPeers().length);
    this.#size = { ...this.#size, max: Math.max(max, this.#size.max) };
    this.#components.gossip.resize(this.#size);
  }

  async look({ isOnInternet, isLeaf }: OwnReach): Promise<void> {
    const { peers, gossip, traffic, line, canFollowLedger } = this.#components;
    const now = performance.now();
    if (now - this.#lookedMs < meshSizeMs) return;
    this.#lookedMs = now;
    const connected = peers.connected();
    const cannotBeDialled = connected.filter((peer) => !peers.addressesOf(peer).some(isPublic));
    const neighbourhood = {
      connected: connected.length,
      dependent: isOnInternet ? cannotBeDialled.length : 0,
      neighbours: gossip.neighbours(),
      isLeaf,
      isCongested: isLeaf && (await this.#isCongested()),
      canFollowLedger: canFollowLedger(),
      line: line(),
      gossip: this.#rate.rate(traffic(), now),
    };
    this.#size = meshSize(neighbourhood, this.#size);
    log(() => {
      const { wanted, min, max, isListening } = this.#size;
      const { neighbours, dependent, isCongested } = neighbourhood;
      const of = `${neighbours} neighbors of ${connected.length} peers, ${dependent} depend on this peer`;
      const line = isCongested ? ', the connection is congested' : '';
      return `${of}${line}; ${isListening ? `wanted ${wanted}, from ${min} to ${max}` : 'not listening'}`;
    });
    gossip.resize(this.#size);
  }

  /** Whether a ping to one of the others takes as long as it does behind a full queue. */
  async #isCongested(): Promise<boolean> {
    const { node, peers, signal } = this.#components;
    const connected = peers.connected();
    const peer = connected[this.#pings++ % Math.max(1, connected.length)];
    if (peer === undefined) return false;
    return limited(congestedMs, signal, (either) =>
      node.services.ping.ping(peerIdFromString(peer), { signal: either }),
    ).then(
      () => false,
      () => true,
    );
  }
}
