/**
 * What a peer tells while it runs. `murmur start --json` prints these events, one a line: their fields are for ever.
 */
import type { Cid, PeerId } from '@murmuration/base';
import type {
  DeviceChoice,
  ReadingProgress,
  SamplesReport,
  TextsReport,
  TrainingTrouble,
} from '@murmuration/engine';
import type { DialReport } from '@murmuration/network';
import type { Guarantee } from '@murmuration/privacy';
import type { NamedResult, Report } from '@murmuration/protocol';
import type { FasterTrainer } from '@murmuration/trainer';
import type { StartedCopy } from '../connecting/copies.ts';
import type { PeerLimits, Rest } from '../limits/peer-limits.ts';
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

/** What a newcomer fetches before its engine can start. */
export type RunPart =
  | 'run settings'
  | 'model graph'
  | 'tokenizer'
  | 'first weights'
  | 'frozen weights'
  | 'evaluation set'
  | 'checkpoint';

export type PeerEvent =
  | {
      readonly kind: 'listening';
      readonly peer: PeerId;
      readonly runId: Cid;
      readonly addresses: readonly string[];
    }
  | { readonly kind: 'waiting'; readonly for: RunPart }
  /** How much of it has come. */
  | { readonly kind: 'fetching'; readonly what: RunPart; readonly bytes: number; readonly size: number }
  | {
      readonly kind: 'opened';
      readonly head: number;
      readonly parameters: number;
      readonly restored: boolean;
      /** Of a run that fine-tunes beside frozen weights: its name, and how many those are. */
      readonly pretrained?: { readonly name: string; readonly frozen: number };
      /** Where inner steps run, and why there. */
      readonly device: DeviceChoice;
      /** What the program calls itself that makes the steps; absent where the peer does. */
      readonly trainer?: string;
      /** The peer reads text for long, follows and votes meanwhile, and is opened again when it trains. */
      readonly isReading?: true;
    }
  /** PyTorch would train several times as fast on a graphics processor of this machine. */
  | ({ readonly kind: 'faster-trainer' } & FasterTrainer)
  /** How far a peer is that makes tokens of its text; not told where that takes no time. */
  | ({ readonly kind: 'reading' } & ReadingProgress)
  /** What a peer that trains on text has read, told before `opened`. */
  | ({ readonly kind: 'documents' } & TextsReport)
  /** The same of a peer that trains on arrays or pictures. */
  | ({ readonly kind: 'samples' } & SamplesReport)
  | { readonly kind: 'status'; readonly status: PeerStatus }
  | { readonly kind: 'connected' | 'disconnected'; readonly peer: PeerId }
  /** An address of the link was dialled; told again when something else comes of it. */
  | ({ readonly kind: 'dialled' } & DialReport)
  /** Whether peers beyond this one's network can dial it, and where. */
  | { readonly kind: 'reachable'; readonly reachable: boolean; readonly address?: string }
  /** Founders have excluded a peer, perhaps this one, or readmitted it; `by`: those who exclude it. */
  | {
      readonly kind: 'excluded';
      readonly peer: PeerId;
      readonly excluded: boolean;
      readonly by: readonly PeerId[];
    }
  /** Only so many peers may connect, those of a file; after a `problem` with it they are those from before. */
  | {
      readonly kind: 'allow-list';
      readonly path: string;
      readonly peers: number;
      readonly problem?: string;
    }
  /** A connected peer whose murmur is too old for the run: `needed` is the run's format, `format` the newest it has. */
  | {
      readonly kind: 'outdated';
      readonly peer: PeerId;
      readonly version: string;
      readonly format: number;
      readonly needed: number;
    }
  | {
      readonly kind: 'contributed';
      readonly round: number;
      readonly bytes: number;
      readonly steps: number;
      /** As in `PeerStatus`; absent where the peer trains with noise, and does not say it. */
      readonly loss?: number | undefined;
    }
  /** `authors`: whose work the round took, each once; `own`: whether this peer is one of them. */
  | {
      readonly kind: 'certified';
      readonly round: number;
      readonly authors: readonly PeerId[];
      readonly stateRoot: string;
      readonly own: boolean;
    }
  /** Early stopping: no peer's validation loss improves any more; or one does again, such as a latecomer's. */
  | { readonly kind: 'converged' | 'resumed'; readonly round: number }
  | Reported<
      | 'skipped'
      | 'admitted'
      | 'retired'
      | 'convicted'
      | 'diverged'
      | 'conflict'
      | 'end-wanted'
      | 'end-moved'
      | 'ended'
    >
  /**
   * The run does not end with round `wanted`, as this founder's owner asked, but with `rounds`: too many members have an
   * older murmur, those among `peers`; or nobody, and the founders have moved the end meanwhile, which voids the wish.
   */
  | {
      readonly kind: 'end-stays';
      readonly wanted: number;
      readonly rounds: number;
      readonly peers: readonly PeerId[];
    }
  /** What becomes of a recovery that began after this round; `height` is the same number, for older programs. */
  | (Reported<'recovery'> & { readonly height?: number })
  /**
   * This peer may have forgotten what it voted for: its folder may be a copy, or others know votes that it does not.
   */
  | { readonly kind: 'vote-key-renewed'; readonly reason: 'restored' | 'forgotten' }
  /** A copy of this peer was started elsewhere; it has been shown that this one runs, and stops. */
  | ({ readonly kind: 'copied' } & StartedCopy)
  | { readonly kind: 'installed'; readonly round: number; readonly bytes: number }
  | { readonly kind: 'expired' }
  /** A state on its way, from so many peers so far. */
  | {
      readonly kind: 'downloading';
      readonly round: number;
      readonly bytes: number;
      readonly size: number;
      readonly sources: number;
    }
  /** What this peer could not train on, and what it did about that. */
  | TrainingTrouble
  /** An evaluation set cannot be measured, told once until it can; the peer trains on. */
  | { readonly kind: 'set-unreadable'; readonly set: string; readonly path: string; readonly reason: string }
  /**
   * What members agreed on about the run's evaluation sets; whether a result beyond its limit holds the run's releases, and
   * did so before.
   */
  | {
      readonly kind: 'evaluated';
      readonly round: number;
      readonly results: readonly NamedResult[];
      readonly isHeld: boolean;
      readonly wasHeld: boolean;
    }
  /** This peer could not measure the run's evaluation sets after this round. */
  | { readonly kind: 'not-evaluated'; readonly round: number; readonly reason: string }
  /** Enough founders have signed the state after this round as a release. */
  | { readonly kind: 'released'; readonly round: number; readonly by: readonly PeerId[] }
  /** Founders took that back, so that too few are left. */
  | { readonly kind: 'withdrawn'; readonly round: number; readonly by: readonly PeerId[] }
  | { readonly kind: 'engine-restarted'; readonly reason: string }
  /** So little is free on the disk; below `restsBelow` bytes the peer rests. Old blobs have gone before. */
  | { readonly kind: 'disk-low'; readonly freeBytes: number; readonly restsBelow: number }
  /** The peer promises something else to the people in its data than the last time; `null`: nothing. */
  | { readonly kind: 'privacy'; readonly guarantee: Guarantee | null; readonly before: Guarantee | null }
  /** The peer makes a promise, and has trained so many steps without noise, which it does not cover. */
  | { readonly kind: 'trained-without-noise'; readonly steps: number }
  /** The data directory is a backup or copy from version 0.5.0, and lacks what its original has spent since. */
  | { readonly kind: 'spending-unknown' }
  /** The owner allows the peer something else. */
  | { readonly kind: 'limits'; readonly limits: PeerLimits }
  /** Why the peer trains nothing from now on, as in `PeerStatus`; and that it trains again. */
  | ({ readonly kind: 'rests' } & Rest)
  | { readonly kind: 'trains-on' };
