/** What this node sends, told as whole messages before their first byte leaves. */
import type { PeerId } from '@murmuration/base';

/** An outgoing application message; libp2p's own messages appear only in `Traffic`. */
export interface Outgoing {
  /** The protocol's name; `gossip` for what is published. */
  readonly protocol: string;
  /** Absent: everybody in the run. */
  readonly to?: PeerId;
  readonly bytes: Uint8Array;
  /** The request that this message responds to. */
  readonly request?: Uint8Array;
}

/** Called for each outgoing message; a blob is sent only after the call returns. */
export type OnSend = (message: Outgoing) => void;
