import type { PeerId } from '@murmuration/base';
import type { Surroundings, Traffic } from '@murmuration/network';
import type { Role } from '@murmuration/protocol';
import type { PendingAmendment, PoolSummary, VolunteerStatus } from '@murmuration/session';
import type { DeviceChoice, ProbeStatus, StepParts, TimeUse } from '@murmuration/training';
import type { StartedCopy } from '../connecting/copies.ts';
import type { PeerLimits, Rest, UnenforcedLimit } from '../limits/peer-limits.ts';
import type { HeldOutStatus } from '../measured-rounds.ts';
import type { Outcome } from '../outcome.ts';
import type { ReportedPool } from '../pool/pool-survey.ts';
import type { PrivacyStatus } from '../privacy/privacy-watch.ts';
import type { SetStatus } from '../session/evaluation-sets.ts';
import type { RoundWait } from './round-wait.ts';

/** The status of an external trainer, which runs a peer's inner steps. */
export interface TrainerStatus {
  /** The trainer's self-reported name. */
  readonly name: string;
  /** The number of exits and hangs, with the time and reason of the last; it restarted from the peer's parameters. */
  readonly stopped?: { readonly count: number; readonly timeMs: number; readonly reason: string };
}

/** Another peer. Its nickname is self-chosen and unverified: display it as plain text next to the id. */
export interface NamedPeer {
  readonly peer: PeerId;
  readonly nickname?: string;
}

/** A peer's current state: consensus, training, network and resource use. */
export interface PeerStatus {
  /** Present while the peer cannot follow an amendment. */
  readonly amendment?: PendingAmendment;
  readonly peer: PeerId;
  readonly run: string;
  readonly role: Role;
  /** Whether this peer trains: a founder or another member may observe. Older releases did not note it. */
  readonly trains?: boolean;
  readonly phase: 'starting' | 'syncing' | 'running' | 'diverged' | 'conflict' | 'ended';
  /** Of a trusted run: whether it stops early, whether it has done so, and how many peers' work the newest round has. */
  readonly trusted?: {
    readonly earlyStopping: boolean;
    readonly converged: boolean;
    readonly contributors: number;
    /** Training starts once so many training peers are online. */
    readonly minPeers?: number;
    /** How many of them it still waits for; absent if none. */
    readonly peersMissing?: number;
    /** Always-on peers hold the votes, where there are any. */
    readonly alwaysOn?: true;
    /** The run has had other peers, and its last member can hand its vote to one of them. */
    readonly hasHeirs?: true;
  };
  /**
   * Of a trusted run that cannot certify its round: the offline voters, of whom a `quorum` lacks `needed`; or else the peers
   * whose `delta` is overdue.
   */
  readonly waitsFor?: {
    readonly cause: 'quorum' | 'delta';
    readonly peers: readonly NamedPeer[];
    readonly needed: number;
  };
  /** Of a site in a run whose output layer comes from class sums. */
  readonly probe?: Omit<ProbeStatus, 'duty'>;
  /** Present while this peer has no quorum and may train alone; `steps` are those not yet shared. */
  readonly withoutQuorum?: { readonly steps: number; readonly stepsMax: number };
  /** Of a converged run: the other peers whose validation loss still improved at their last contribution; absent if none. */
  readonly unfinished?: readonly NamedPeer[];
  /** Of a run with secure aggregation: its finished exact sums, and the sites that a sum or a training step has been waiting for. */
  readonly secure?: {
    readonly sites: number;
    /** Present if the analysis plan trains no model. */
    readonly training?: false;
    readonly sums: number;
    readonly complete: boolean;
    readonly missing: readonly PeerId[];
    /** Sites whose privacy budget is spent; absent if none. */
    readonly spent?: readonly PeerId[];
  };
  /** While no delta comes: the peers whose privacy budget is spent or that stopped at recitation, if any, and those that may still train. */
  readonly budgets?: { readonly spent: readonly PeerId[]; readonly awaited: readonly PeerId[] };
  /** The next round, if this peer must fetch it and no connected peer has it. */
  readonly missingRound?: number;
  /** Of a public run: its shortest round, and what the hosts report. A volunteer does not ask them. */
  readonly pools?: { readonly roundMs: number; readonly hosts: readonly ReportedPool[] };
  /** Of a host. Its limits, or a pause, can leave fewer `places` than it has `offered`. */
  readonly pool?: PoolSummary & { readonly offered: number };
  /** Of a volunteer. Its `role` is `observer`: the ledger does not know it. */
  readonly volunteer?: VolunteerStatus;
  readonly epoch: number;
  readonly view: number;
  /** Height of the newest final block, and of the newest applied one. */
  readonly round: number;
  readonly head: number;
  readonly rounds: number;
  /** State root of the newest final block, hex. */
  readonly stateRoot: string;
  readonly members: number;
  /** Members that vote in this epoch, and whether this peer is one of them. */
  readonly voters: number;
  readonly votes: boolean;
  /** Members that are connected now, this peer among them if it is one. */
  readonly membersConnected: number;
  readonly connected: number;
  /** What the current round has received; absent before the run is known, and from older releases. */
  readonly wait?: RoundWait | undefined;
  /** The total number of inner steps, across restarts. */
  readonly step: number;
  /** The mean training loss of the latest steps; in nats per byte for text, regardless of the tokenizer. */
  readonly loss: number | undefined;
  /** The shared model's validation loss on this peer, in the unit of `loss`; absent before the first evaluation. */
  readonly heldOut?: HeldOutStatus | undefined;
  /** The same on each evaluation set that was measured; older releases had none. */
  readonly sets?: readonly SetStatus[];
  /** Of a fine-tuned language model: what it has gained, recalls and recites of this peer's data, and what it has kept of the base model. */
  readonly outcome?: Outcome;
  /** Training throughput, in `unit` per second; 0 while the peer only waits for others. */
  readonly tokensPerSecond: number;
  /** How much of a long step is done, from 0 to 1. */
  readonly stepProgress?: number;
  readonly unit: 'tokens' | 'samples';
  /** Where the engine's time went since its first inner step in this process; absent before. */
  readonly time: TimeUse | undefined;
  /** Where the engine trains; absent before it is open. */
  readonly device: DeviceChoice | undefined;
  /** The external trainer, if any. */
  readonly trainer?: TrainerStatus | undefined;
  /** The size of all blobs except snapshots, and the pruning limit; `null`: unlimited. */
  readonly blobs: { readonly bytes: number; readonly bytesMax: number | null };
  /** The retention limits: blob count, rounds with full metrics, and the larger of two spans of the ledger. */
  readonly retention?:
    | { readonly kind: 'full' }
    | {
        readonly kind: 'bounded';
        readonly blobs: number;
        readonly metricRounds: number;
        readonly ledgerBytes: number;
        readonly ledgerRounds: number;
      };
  /** Whether others can reach this peer, and what they have tried. */
  readonly surroundings: Surroundings;
  readonly traffic: Traffic;
  /** Event-loop delay of this process since its engine started, 99th percentile, ms. */
  readonly loopDelayP99Ms: number;
  /** Resident memory, bytes: this process, and its engine's. */
  readonly memory: { readonly peer: number; readonly engine: number };
  /** In how many parts each micro-batch is computed, where there is too little memory for one; absent as `device`. */
  readonly stepParts?: StepParts | undefined;
  /**
   * The differential privacy guarantee and budget; absent without differential privacy, and before the engine is open.
   */
  readonly privacy?: PrivacyStatus | undefined;
  /** In fine-tuning: the owner's `memorize`, and whether the data are study material. */
  readonly memorizing?: { readonly choice: boolean | null; readonly studies: boolean };
  /** In fine-tuning: whether the owner's own choice and the recipe allow a tag for generative replay. */
  readonly allowsTag?: boolean;
  /** Whether this peer asks the others not to use its text for generative replay. */
  readonly isWithdrawn?: boolean;
  /** The resource limits; absent from older releases. */
  readonly limits?: PeerLimits;
  /** Limits that have no effect on this machine; absent if there are none. */
  readonly unenforced?: readonly UnenforcedLimit[];
  /** Why training is paused; absent while the peer trains. */
  readonly rests?: Rest | undefined;
  /** The newest copy of this peer that was started while this one ran. */
  readonly copy?: StartedCopy | undefined;
}
