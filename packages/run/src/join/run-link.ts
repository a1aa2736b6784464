import type { Cid } from '@murmuration/base';
import type { Checkpoint } from '@murmuration/protocol';

/** A parsed link: the id, bootstrap addresses and credentials for joining a run. */
export interface RunLink {
  /** Of an amended run: the id of the first one, which names the network. */
  readonly runId: Cid;
  /** The id of the newest successor. */
  readonly amended?: Cid;
  /** Multiaddrs where members can be reached, most with `/p2p/<peer id>`. UDP addresses are rendezvous nodes. */
  readonly peers: readonly string[];
  /** dag-cbor bytes of an invitation. */
  readonly invitation?: Uint8Array;
  /** A trusted final block, so that a joining peer can skip the earlier ledger. */
  readonly checkpoint?: Checkpoint;
  /** The 32-byte pre-shared key required to connect to a closed run. */
  readonly secret?: Uint8Array;
}
