import type { Cid, PeerId } from '@murmuration/base';
import type { OnSend } from '@murmuration/network';
import type { Checkpoint } from '@murmuration/protocol';
import type { PeerListener } from './events/listeners.ts';
import type { PeerEvent } from './events/peer-event.ts';
import type { PeerStatus } from './events/peer-status.ts';
import type { LimitsChange, PeerLimits } from './limits/peer-limits.ts';
import type { OnReview } from './memorizing/review.ts';
import type { PeerConfigInput } from './peer-config.ts';

/** The options of `createPeer`. */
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
   * Keeps serving late peers after the run ends, so `finished` waits until the peer is stopped. Founders may still
   * extend the run.
   */
  readonly serves?: boolean;
  /**
   * In a trusted run, `stop` first hands this peer's vote to connected peers that also have this option, which takes at
   * most 15 s.
   */
  readonly handsOver?: boolean | undefined;
  /** A trusted final block at which the ledger begins; ignored if the data directory already has a ledger. */
  readonly checkpoint?: Checkpoint | undefined;
  /**
   * Changes to the saved resource limits. If limits were never set, nothing is limited and the peer also trains on
   * battery.
   */
  readonly limits?: LimitsChange | undefined;
  /**
   * With `privacy`, for this start only: the data are of other people than earlier data of this peer or these paths, whose
   * spending otherwise counts. Records that are recognized still count.
   */
  readonly privacyNewCohort?: boolean | undefined;
  /** For this start only: trains on the files as they are, although one that was left out may have been renamed. */
  readonly confirmData?: boolean | undefined;
  /** With `privacy`, for this start only: at least this ε is spent. A restored peer needs it where no ledger has that. */
  readonly privacySpent?: number | undefined;
  /**
   * For this start only: a run's only member that was restored or copied continues without waiting for the other peers.
   * Those with later rounds must join again with a new data directory.
   */
  readonly fork?: boolean | undefined;
  /** For this start only: discards what was trained and not sent, with the optimizer's state. */
  readonly discardUnsent?: boolean | undefined;
}

/** The callbacks of a peer. */
export interface PeerComponents {
  /** The first listener; it also receives the events before `createPeer` resolves. */
  onEvent?(event: PeerEvent): void;
  /** Called before each message is sent; the egress log also records it. */
  readonly onSend?: OnSend;
  /** Called once, before a new peer without `memorize` fine-tunes a language model. The answer is saved as `memorize`; without this callback it is `false`. */
  readonly onReview?: OnReview | undefined;
}

/** A handle to a running peer. */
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
  /** Requests retirement from membership, which the event `retired` confirms; the peer continues to contribute. */
  leave(): void;
  /**
   * Pauses training until `resume`, even across restarts, as `PeerStatus.rests` shows. The peer still follows the run,
   * votes and serves blobs.
   */
  pause(): void;
  /** Resumes training, subject to the limits. */
  resume(): void;
  /** Returns the saved resource limits. */
  limits(): PeerLimits;
  /** Replaces all limits, immediately and for later starts. Throws `PeerError` `bad-settings`. */
  setLimits(limits: PeerLimits): void;
  /** Saves everything and stops; safe to call twice. */
  stop(): Promise<void>;
  /** Whether `stop` is handing the vote over, or waiting for the checkpoint, which takes minutes for a large model. */
  readonly isSaving?: boolean;
}
