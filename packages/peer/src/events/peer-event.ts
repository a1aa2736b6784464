/**
 * The events of a running peer. `murmur start --json` prints one per line, so their fields never change.
 * `npm run reference` copies the comment on each variant to docs/reference/events.md.
 */

import type { Cid, PeerId } from '@murmuration/base';
import type { ReadingProgress, SamplesReport, TextsReport } from '@murmuration/datasets';
import type { CheckpointPlan, SavingProgress } from '@murmuration/engine';
import type { DialReport, Surroundings } from '@murmuration/network';
import type { Guarantee } from '@murmuration/privacy';
import type { NamedResult, Report, SettingChange } from '@murmuration/protocol';
import type { PendingAmendment, VolunteerStatus } from '@murmuration/session';
import type { FasterTrainer } from '@murmuration/trainer';
import type { DeviceChoice, TrainingTrouble } from '@murmuration/training';
import type { StartedCopy } from '../connecting/copies.ts';
import type { PeerLimits, Rest, UnenforcedLimit } from '../limits/peer-limits.ts';
import type { MeasuredRound } from '../measured-rounds.ts';
import type { MetricsReport } from '../session/measured-metrics.ts';
import type { PeerStatus } from './peer-status.ts';

/** What the replica reports, with rounds for heights, and digests as hex. */
type Reported<Kind extends Report['kind']> = Kind extends unknown
  ? ToldReport<Extract<Report, { kind: Kind }>>
  : never;

type ToldReport<One extends Report> = {
  readonly [Field in keyof One as Field extends 'height' ? 'round' : Field]: One[Field] extends Uint8Array
    ? string
    : One[Field];
};

/** An item that a joining peer downloads before its engine can start. */
export type RunPart =
  | 'run settings'
  | 'model graph'
  | 'tokenizer'
  | 'first weights'
  | 'frozen weights'
  | 'evaluation set'
  | 'checkpoint';

/** An event that a running peer emits, distinguished by `kind`. */
export type PeerEvent =
  /** The peer has started its network and listens on `addresses`. */
  | {
      readonly kind: 'listening';
      readonly peer: PeerId;
      readonly runId: Cid;
      readonly addresses: readonly string[];
    }
  /**
   * The peer is waiting for another peer to supply a part of the run. `checkpoint` is the link's trusted block.
   */
  | { readonly kind: 'waiting'; readonly for: RunPart }
  /** A part of the run is downloading: `bytes` of `size` have arrived, and `sources` peers are sending. */
  | {
      readonly kind: 'fetching';
      readonly what: RunPart;
      readonly bytes: number;
      readonly size: number;
      readonly sources?: number;
      /** Over the last 10 s. */
      readonly bytesPerSecond?: number;
      readonly secondsLeft?: number;
    }
  /**
   * The model is loaded. `parameters` counts trainable parameters; `restored` means that they come from a
   * checkpoint, at round `head`. With `isReading`, the peer only follows and votes while it tokenizes, and a second
   * `opened` follows.
   */
  | {
      readonly kind: 'opened';
      readonly head: number;
      readonly parameters: number;
      readonly restored: boolean;
      /** When fine-tuning with frozen weights: the name, and the number of frozen parameters. */
      readonly pretrained?: { readonly name: string; readonly frozen: number };
      /** Whether the run began with the weights of a model that its founder supplied, frozen or not. */
      readonly hasGivenWeights?: true;
      /** Where inner steps run, and why there. */
      readonly device: DeviceChoice;
      /** The external trainer's name, if any. */
      readonly trainer?: string;
      /** The peer is still tokenizing; it follows and votes, and sends `opened` again when training starts. */
      readonly isReading?: true;
    }
  /**
   * Checkpoints of `bytes` are written every `intervalSeconds`: a crash loses at most that much unsent training. Not sent
   * for less than a minute. Sent again when a slow disk lengthens the interval.
   */
  | ({ readonly kind: 'checkpoints' } & CheckpointPlan)
  /** A large checkpoint is being saved before a stop: `bytes` of `size`. Without `size` it is an external trainer's state. */
  | ({ readonly kind: 'saving' } & SavingProgress)
  /**
   * PyTorch multiplies matrices `speed` times as fast on the GPU `device`; `--trainer torch` would use it.
   */
  | ({ readonly kind: 'faster-trainer' } & FasterTrainer)
  /** Tokenization is in progress. Not sent if it finishes quickly. */
  | ({ readonly kind: 'reading' } & ReadingProgress)
  /**
   * The peer has read its text data; `left` lists the skipped files. Sent before the `opened` that starts training.
   * `beginning` is not enumerable, so that a log of events has none of the text.
   */
  | ({
      readonly kind: 'documents';
      readonly fineTuning?: {
        readonly replay: number;
        readonly hasChatTemplate: boolean;
        readonly memorize?: boolean;
      };
    } & TextsReport)
  /** Data files were added, replaced or removed. The peer reloads them: `documents` or `samples`, and `opened` follow. */
  | { readonly kind: 'data-changed' }
  /** The changed data cannot be trained on. The peer follows the run and votes until they change again. `code` is that of the error. */
  | { readonly kind: 'data-unusable'; readonly reason: string; readonly code?: string | undefined }
  /** `count` text files are unreadable at the start, or a reload skipped that many more than before; the first is `path`. Training continues on the others. */
  | { readonly kind: 'files-skipped'; readonly count: number; readonly path: string; readonly reason: string }
  /** The model is about to memorize these files. Unless `isFirst`, they are new since the peer last read its data. */
  | { readonly kind: 'memorizing'; readonly files: readonly string[]; readonly isFirst: boolean }
  /** The peer has read its arrays or images. */
  | ({ readonly kind: 'samples' } & SamplesReport)
  /** The run has no class names, so the peer has numbered its labels in sorted order. */
  | { readonly kind: 'unnamed-classes' }
  /** In a run without class names, a connected peer has other labels than this peer, or another order. */
  | { readonly kind: 'other-classes'; readonly peer: PeerId }
  /**
   * The state of the peer, sent once per second. `round` is the latest certified round, `head` the latest applied
   * round, `rounds` the last round of the run, and `epoch` the membership epoch. `loss` is the training loss and
   * `heldOut` the validation loss, in nats per byte for text. `rests` is present while training is paused.
   */
  | { readonly kind: 'status'; readonly status: PeerStatus }
  /** A peer of the run connected or disconnected. */
  | { readonly kind: 'connected' | 'disconnected'; readonly peer: PeerId }
  /**
   * A peer, possibly this one, set its nickname or removed it (`null`). Also sent after a start, for each saved
   * nickname. Nicknames are not unique: identify peers by `peer`.
   */
  | { readonly kind: 'nickname'; readonly peer: PeerId; readonly nickname: string | null }
  /** A peer's request not to be used for generative replay was saved. This peer's own is reported at every start. */
  | { readonly kind: 'replay-withdrawn'; readonly peer: PeerId; readonly isOwn: boolean }
  /**
   * The peer dialed an address from the link. Sent again when the outcome changes; `againMs` is the delay until the
   * next attempt.
   */
  | ({ readonly kind: 'dialled' } & DialReport)
  /** Rendezvous is on: the peer enters HyperDHT at these `HOST:PORT`, and the DHT's nodes see its IP address. */
  | { readonly kind: 'rendezvous'; readonly nodes: readonly string[] }
  /** The peer cannot connect to any other. With a public address, others may be able to connect to it instead. */
  | {
      readonly kind: 'isolated';
      readonly cause: NonNullable<Surroundings['isolation']>;
      readonly hasPublicAddress: boolean;
    }
  /** Reports whether peers outside the local network can connect to this peer, and at which address. */
  | { readonly kind: 'reachable'; readonly reachable: boolean; readonly address?: string }
  /**
   * The founders excluded or readmitted a peer, possibly this one. `by` lists the founders who exclude it.
   */
  | {
      readonly kind: 'excluded';
      readonly peer: PeerId;
      readonly excluded: boolean;
      readonly by: readonly PeerId[];
    }
  /** The allowlist was read and admits `peers` peers. After a `problem`, the previous list still applies. */
  | {
      readonly kind: 'allow-list';
      readonly path: string;
      readonly peers: number;
      readonly problem?: string;
    }
  /**
   * A connected peer's version is too old: the run requires format `needed`, and that peer supports up to `format`.
   */
  | {
      readonly kind: 'outdated';
      readonly peer: PeerId;
      readonly version: string;
      readonly format: number;
      readonly needed: number;
    }
  /**
   * This peer produced a delta of `bytes` bytes from `steps` inner steps. `loss` is absent under differential
   * privacy. The event can repeat after a restart, so a sum over events can count a delta twice.
   */
  | {
      readonly kind: 'contributed';
      readonly round: number;
      readonly bytes: number;
      readonly steps: number;
      /** As in `PeerStatus`; absent where the peer uses differential privacy. */
      readonly loss?: number | undefined;
    }
  /** That delta has the `steps` that this peer made without a quorum. */
  | { readonly kind: 'offline-steps-sent'; readonly steps: number }
  /** In a run whose output layer comes from class sums: its sites or its stage have changed. */
  | ({ readonly kind: 'probe'; readonly round: number } & NonNullable<PeerStatus['probe']>)
  /**
   * A round is final. `authors` lists the peers whose contributions it contains; `own` is true if this peer is one
   * of them. The event can repeat after a restart: count each `round` once.
   */
  | {
      readonly kind: 'certified';
      readonly round: number;
      readonly authors: readonly PeerId[];
      readonly stateRoot: string;
      readonly own: boolean;
    }
  /**
   * Early stopping: no peer's validation loss is improving (`converged`), or one is improving again (`resumed`).
   */
  | { readonly kind: 'converged' | 'resumed'; readonly round: number }
  /** Fine-tuning is over, and the peer evaluates the model of this round for the `outcome` of its status. */
  | { readonly kind: 'measuring'; readonly round: number }
  /** No round can follow this one, because these peers have spent their privacy budgets, or stopped at recitation. The peer finishes as after `ended`. */
  | { readonly kind: 'budgets-spent'; readonly round: number; readonly peers: readonly PeerId[] }
  /**
   * A volunteer's `state` changed: `seeking` a host, `queued` at `position` for about `rounds` rounds, `placed` in the pool
   * of `host`, `resting`, or `no-host`. `mergedDeltas` and `mergedTokens` are the totals of its receipts.
   */
  | ({ readonly kind: 'volunteer' } & VolunteerStatus)
  /** This host refuses a volunteer until round `until`, because of its deltas. */
  | {
      readonly kind: 'evicted';
      readonly peer: PeerId;
      readonly reason: 'harmful' | 'malformed';
      readonly until: number;
    }
  /** A view ended without a block. */
  | Reported<'skipped'>
  /** A peer is a member from membership epoch `epoch` on. */
  | Reported<'admitted'>
  /**
   * A peer stops being a member at `epoch`: it left, was silent too long, or the founders reopened the run without
   * it. In a trusted run, `silent` also means that it has handed its seat over, as to an always-on peer.
   */
  | Reported<'retired'>
  /**
   * This peer stops, and has handed its vote over to `members`, or has kept it. `unconfirmed`: they may lack the block
   * that seats them. `none`: no other peer depends on its vote.
   */
  | Reported<'stopping'>
  /** A member signed contradictory messages and is excluded permanently from `epoch` on. */
  | Reported<'convicted'>
  /**
   * This peer computed a state root that differs from the certified one. It downloads the state again, or stops if
   * `again` is true.
   */
  | Reported<'diverged'>
  /**
   * Two different blocks are certified for one round, and this peer stops. With `reopened`, the founders reopened
   * the run before this peer's block.
   */
  | Reported<'conflict'>
  /** A founder proposes to end the run at round `rounds`; more founders must agree. */
  | Reported<'end-wanted'>
  /** The founders moved the end of the run to round `rounds`. */
  | Reported<'end-moved'>
  /** The run has reached its last round. */
  | Reported<'ended'>
  /**
   * The run still ends at round `rounds`, not at `wanted` as this founder requested, because the founders moved
   * the end in the meantime. `peers` is empty.
   */
  | {
      readonly kind: 'end-stays';
      readonly wanted: number;
      readonly rounds: number;
      readonly peers: readonly PeerId[];
    }
  /**
   * A quorum recovery that began after `round` changed its state. `listed` are its voters; `height` repeats `round`
   * for older programs.
   */
  | (Reported<'recovery'> & { readonly height?: number })
  /**
   * This peer switched to a new vote key: its data directory may be a copy (`restored`), or other peers have votes
   * that it has no record of (`forgotten`).
   */
  | { readonly kind: 'vote-key-renewed'; readonly reason: 'restored' | 'forgotten' }
  /** A copy of this peer was started at `address`. The copy stops, and this peer continues. */
  | ({ readonly kind: 'copied' } & StartedCopy)
  /** The peer downloaded and verified the snapshot of `round`. */
  | { readonly kind: 'installed'; readonly round: number; readonly bytes: number }
  /** A contribution of this peer will not enter a block. Its progress stays in the local parameters. */
  | { readonly kind: 'expired' }
  /** A snapshot is downloading: `bytes` of `size` have arrived, and `sources` peers are sending. */
  | {
      readonly kind: 'downloading';
      readonly round: number;
      readonly bytes: number;
      readonly size: number;
      readonly sources: number;
      /** Over the last 10 s. Absent in the first event of a download. */
      readonly bytesPerSecond?: number;
      readonly secondsLeft?: number;
    }
  | TrainingTrouble
  /**
   * The metrics of a classifier or a regression after the run's last round: on the validation split, or on the
   * evaluation set `set`.
   */
  | ({ readonly kind: 'final-metrics'; readonly set?: string } & MeasuredRound & MetricsReport)
  /** An evaluation set cannot be read. Sent once until it is readable again; training continues. */
  | { readonly kind: 'set-unreadable'; readonly set: string; readonly path: string; readonly reason: string }
  /**
   * The members agreed on evaluation results; each `value` is in millionths. `isHeld` means that a result beyond its
   * limit blocks releases; `wasHeld` is the previous state.
   */
  | {
      readonly kind: 'evaluated';
      readonly round: number;
      readonly results: readonly NamedResult[];
      readonly isHeld: boolean;
      readonly wasHeld: boolean;
    }
  /** This peer could not evaluate `round` on the run's evaluation sets. */
  | { readonly kind: 'not-evaluated'; readonly round: number; readonly reason: string }
  /** Enough founders have signed the model of `round` as a release. */
  | { readonly kind: 'released'; readonly round: number; readonly by: readonly PeerId[] }
  /** The peer of a part has entered the network of the model `trunk`, where it listens on `addresses`. */
  | { readonly kind: 'keeping'; readonly trunk: Cid; readonly addresses: readonly string[] }
  /** The peer has moved to the successor run `runId`, which begins at `round`. `back` is the round of a roll-back. */
  | {
      readonly kind: 'amended';
      readonly runId: Cid;
      readonly round: number;
      readonly back: number | null;
      readonly changes: readonly SettingChange[];
    }
  /** The peer cannot follow an amendment yet. */
  | ({ readonly kind: 'amendment-pending' } & PendingAmendment)
  /** Founders withdrew the release of `round`. */
  | { readonly kind: 'withdrawn'; readonly round: number; readonly by: readonly PeerId[] }
  /** A limit has no effect, because the system does not report what it depends on. */
  | ({ readonly kind: 'limit-unenforced' } & UnenforcedLimit)
  /** The engine (the training process) died and was restarted. */
  | { readonly kind: 'engine-restarted'; readonly reason: string }
  /** No connected peer has the ledger entry of `round`. An archive, or a peer with full retention, waits for it. */
  | { readonly kind: 'entries-missing'; readonly round: number }
  /** Disk space is low, even after old blobs were deleted. Training pauses below `restsBelow` free bytes. */
  | { readonly kind: 'disk-low'; readonly freeBytes: number; readonly restsBelow: number }
  /** A cloud `service` synchronizes the data directory, `path`. */
  | { readonly kind: 'synced-folder'; readonly service: string; readonly path: string }
  /** The privacy guarantee differs from that of the previous start; `null` means no differential privacy. */
  | { readonly kind: 'privacy'; readonly guarantee: Guarantee | null; readonly before: Guarantee | null }
  /** This peer trained `steps` steps without differential privacy, which its guarantee does not cover. */
  | { readonly kind: 'trained-without-noise'; readonly steps: number }
  /** The run has secure aggregation over these sites. With `training: false` it has no rounds, and `ended` follows the last sum. */
  | { readonly kind: 'sites'; readonly sites: readonly PeerId[]; readonly training?: false }
  /** A sum over all sites is stored. `step` counts from 0; `complete`: it is the last. */
  | { readonly kind: 'summed'; readonly step: number; readonly complete: boolean }
  /** The sites' masks do not cancel. */
  | { readonly kind: 'sum-failed'; readonly reason: string }
  /**
   * The data directory is a backup or copy from version 0.5.0, and lacks the privacy budget that its original spent
   * afterward.
   */
  | { readonly kind: 'spending-unknown' }
  /** The resource limits changed. */
  | { readonly kind: 'limits'; readonly limits: PeerLimits }
  /**
   * Training is paused. `until` is the expected end in Unix milliseconds; `needs` is the required memory in bytes.
   */
  | ({ readonly kind: 'rests' } & Rest)
  /** Training resumed after a pause. */
  | { readonly kind: 'trains-on' };
