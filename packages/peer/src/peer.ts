import type { Cid, PeerId } from '@murmuration/base';
import type { OnSend } from '@murmuration/network';
import type { Checkpoint } from '@murmuration/protocol';
import type { PeerListener } from './events/listeners.ts';
import type { PeerEvent } from './events/peer-event.ts';
import type { PeerStatus } from './events/peer-status.ts';
import type { LimitsChange, PeerLimits } from './limits/peer-limits.ts';
import type { OnReview } from './memorizing/review.ts';
import type { PeerConfigInput } from './peer-config.ts';

/** Which run, in which folder, and how. */
export interface PeerInit {
  /** Which run; absent: the one that the folder belongs to. */
  readonly runId?: Cid | undefined;
  /** The successor that a link names. The peer follows the founders' amendments up to it before it trains. */
  readonly amended?: Cid | undefined;
  readonly config: PeerConfigInput;
  /** dag-cbor bytes of an invitation bound to this peer. */
  readonly invitation?: Uint8Array | undefined;
  /** 32 bytes that the peers of a closed run share; kept in the folder. */
  readonly secret?: Uint8Array | undefined;
  /**
   * Whether the peer goes on after the run's end, for those who come late or slept: `finished` then waits until it is
   * stopped. Founders may let the run go on.
   */
  readonly serves?: boolean;
  /** A final block that is trusted: the ledger begins there. Only a folder without a ledger heeds it. */
  readonly checkpoint?: Checkpoint | undefined;
  /**
   * What the owner allows the peer from now on; what is not said here stays as the folder remembers it. Where neither
   * says anything, nothing is limited, and the peer trains on battery, too.
   */
  readonly limits?: LimitsChange | undefined;
  /**
   * With `privacy`, for this start only: the data are of other people than earlier data of this peer or these paths, whose
   * spending otherwise counts. Records that are recognized still count.
   */
  readonly privacyNewCohort?: boolean | undefined;
  /** With `privacy`, for this start only: at least this ε is spent. A restored peer needs it where no ledger has that. */
  readonly privacySpent?: number | undefined;
}

/** The callbacks of a peer. */
export interface PeerComponents {
  /** The first listener: it also hears what happens before `createPeer` resolves. */
  onEvent?(event: PeerEvent): void;
  /** Hears of each message that the peer sends, before it leaves. The folder's book has them, too. */
  readonly onSend?: OnSend;
  /** Called once, before a new peer without `memorize` fine-tunes a language model. The answer is saved as `memorize`. */
  readonly onReview?: OnReview | undefined;
}

/** A peer that runs. */
export interface Peer {
  readonly id: PeerId;
  addresses(): string[];
  status(): PeerStatus;
  /**
   * Calls the listener at each event from now on, until the function that it returns is called. Any number may listen;
   * one that throws stops neither the peer nor the others.
   */
  on(listener: PeerListener): () => void;
  /**
   * Resolves once the run's last round is final here and the peer has lingered for the others, or is stopped. It serves
   * them until then.
   */
  readonly finished: Promise<void>;
  /** Asks the others to be a member no more; the event `retired` says when that is final. It goes on contributing. */
  leave(): void;
  /**
   * Trains nothing until `resume`, also after a restart; the peer goes on to follow the run, to vote and to serve.
   * `PeerStatus.rests` says so.
   */
  pause(): void;
  /** Trains again, unless the limits say otherwise. */
  resume(): void;
  /** What the owner allows this peer, as remembered in its folder. */
  limits(): PeerLimits;
  /** Takes the place of all limits from before, at once and for later starts. Throws `PeerError` `bad-settings`. */
  setLimits(limits: PeerLimits): void;
  /** Saves everything and stops; safe to call twice. */
  stop(): Promise<void>;
  /** Whether `stop` is waiting for the checkpoint, which takes minutes for a large model. */
  readonly isSaving?: boolean;
}
