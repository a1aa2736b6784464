import type { Cid } from '@murmuration/base';
import type { Checkpoint } from '@murmuration/protocol';

/** What a newcomer needs to find a run, and to be let in. */
export interface RunLink {
  /** Of an amended run: the id of the first one, which names the network. */
  readonly runId: Cid;
  /** The id of the newest successor. */
  readonly amended?: Cid;
  /** Multiaddrs where members can be reached, most with `/p2p/<peer id>`. UDP addresses are rendezvous nodes. */
  readonly peers: readonly string[];
  /** dag-cbor bytes of an invitation. */
  readonly invitation?: Uint8Array;
  /** A final block that the link's giver vouches for, so that the ledger before it is not needed. */
  readonly checkpoint?: Checkpoint;
  /** 32 bytes without which nobody connects to the peers of a closed run. */
  readonly secret?: Uint8Array;
}
