/**
 * One simulated peer: who it is, its disk, and at most one process at a time. The disk survives the process; replica,
 * trainer, timers and answers on their way end with it.
 */
import type { Cid, PeerId, Random } from '@murmuration/base';
import type { Effect, LedgerEntry, Replica, ReplicaEvent, Role, Verdict } from '@murmuration/protocol';
import type { AmendmentFollower, Pending } from '@murmuration/session';
import type { Disk } from '../ports/disk.ts';
import type { Fault, Traits } from '../scenarios/scenario.ts';
import type { Clock } from '../time/clock.ts';
import type { Trainer } from '../training/trainer.ts';

export interface PeerInit {
  readonly id: PeerId;
  readonly index: number;
  readonly role: Role;
  readonly invitation: Uint8Array | undefined;
  readonly random: Random;
  readonly target: Float32Array;
  /** How it lies; absent for an honest peer. */
  readonly liar: Liar | undefined;
  /** A twin hears and reaches only these peers. */
  readonly reaches: ((index: number) => boolean) | undefined;
}

export interface SimPeer extends PeerInit {
  readonly isHonest: boolean;
  readonly traits: Traits;
  readonly clock: Clock;
  disk: Disk;
  /** The successor that it has moved to last. */
  movedTo?: Cid;
  life: Life | undefined;
  /** Effects performed over all lives. */
  effects: number;
  published: number;
  /** Its replica said that the run is over where it must end, in this life. */
  hasEnded: boolean;
  /** It will not start again. */
  isGone: boolean;
  /** Nobody hears from it, nor it from anybody, until then; its process stands still until then. */
  aloneUntilMs: number;
  pausedUntilMs: number;
  readonly crashes: Map<number, Extract<Fault, { kind: 'crash' }>>;
  /** How often its disk was put back from a backup, and how many new vote keys it has had. */
  restores: number;
  voteKeys: number;
  /** Whether its engine has a wrong θ and does not know, or had one and went back to an older state. */
  engine: 'sound' | 'faulty' | 'mended';
  /** What its operator, a founder, asked for last; told again after a restart. */
  wantedEnd: Extract<ReplicaEvent, { kind: 'end' }> | undefined;
  /** It has asked to be a member no more. */
  isLeaving: boolean;
  start(): void;
  kill(): void;
  handle(event: ReplicaEvent): void;
}

/** One process of a peer, from its start to its end, as the network, the judge, liars and ports use it. */
export interface Life {
  readonly peer: SimPeer;
  readonly replica: Replica;
  readonly engine: { readonly trainer: Trainer; readonly tokensAtRisk: number };
  /** In a scenario with amendments. */
  readonly amendments?: AmendmentFollower | undefined;
  readonly connected: ReadonlySet<PeerId>;
  start(): void;
  end(): void;
  /** `onVerdict` receives the verdict on a message. */
  handle(event: ReplicaEvent, onVerdict?: (verdict: Verdict) => void): void;
  /** Acts only while this process lives, and not during a pause. */
  later(delayMs: number, act: () => void): void;
  /** The result of a port's call, which takes effect at the end of its duration. */
  answer<Value>(durationMs: number, act: () => Value): Pending<Value>;
}

/** What a driver performs: the replica's effects, and sending to some peers only. */
export type SimEffect =
  Effect | { readonly kind: 'send'; readonly to: readonly PeerId[]; readonly bytes: Uint8Array };

export interface Liar {
  /** What leaves instead of the replica's effects. */
  bend?(effects: readonly SimEffect[], life: Life): readonly SimEffect[];
  /** What its replica hears instead of an event. */
  hears?(event: ReplicaEvent): ReplicaEvent;
  /** What goes into its delta, when its own work and the deltas of others in the newest block are these. */
  says?(own: Float32Array, others: readonly Float32Array[]): Float32Array;
  /** Milliseconds until it serves a blob to a peer; `undefined`: it never answers. */
  serves?(blob: Cid, to: SimPeer): number | undefined;
  /** What it serves instead of ledger entries and of a state. */
  entries?(entries: readonly LedgerEntry[]): readonly LedgerEntry[];
  state?(values: Float32Array): Float32Array;
  /** What it does now and then. */
  readonly habits?: readonly {
    readonly everyMs: number;
    act(life: Life): readonly SimEffect[];
  }[];
}
