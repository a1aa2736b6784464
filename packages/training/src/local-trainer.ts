import type { Cid } from '@murmuration/base';
import type { EncodedDelta, PooledDelta } from '@murmuration/delta';
import type { ProbeOrder, ProbeStatus } from './probe/probe-site.ts';
import type { Absence } from './steps/absence.ts';

export interface TrainProgress {
  /** Inner steps since the engine's life began (restored from its checkpoint). */
  readonly step: number;
  /** Steps in θ_local since the last encode. */
  readonly stepsSinceEncode: number;
  /** Of text in nats per byte, so that it means the same with all tokens. */
  readonly loss: number;
  /**
   * Without padding; as many as a trainer takes, which may be more in a step than the run says. Samples per second where
   * the run's data is arrays.
   */
  readonly tokensPerSecond: number;
  /** Absent with a trainer, whose steps may have another size than the run's. */
  readonly stepsPerSecond?: number;
  /** How much of a long step is done, from 0 to 1. During the first one, `loss` is 0. */
  readonly stepProgress?: number;
  readonly time: TimeUse;
}

/**
 * A breakdown of the wall time since this process's first inner step. Utilization is the training share; the time
 * outside the three categories is idle.
 */
export interface TimeUse {
  readonly wallSeconds: number;
  readonly trainingSeconds: number;
  /** Requested evaluation and text generation. */
  readonly evaluationSeconds: number;
  /** Encoding, judging and applying deltas, checkpoints, snapshots. */
  readonly callsSeconds: number;
}

/** Inner steps on this peer's data, and the deltas that result from them. */
export interface LocalTrainer {
  /**
   * Runs inner steps at this round's learning rate, until done or paused. Non-finite steps are skipped and not
   * counted; training ends early if the certified parameters also give non-finite results. Throws `budget-spent` if
   * the privacy budget allows no further step.
   */
  train(plan: {
    readonly steps: number;
    readonly round: number;
    /** Of all peers together, where the ledger counts them. */
    readonly samples?: number;
    readonly absence?: Absence;
    /** With a probe, a step is whatever the site owes. */
    readonly probe?: ProbeOrder;
  }): Promise<TrainProgress>;
  /** Ends a running `train` within one step. */
  pause(): Promise<void>;
  /**
   * Encodes the update since the last call, with error feedback; checkpoint and blob are durable when it resolves.
   * Each block may be the base of one delta. `k` values per chunk are sent, within the run's bounds; by default the
   * maximum. Throws `EngineError` `not-finite` for non-finite local parameters, discarding the update, and
   * `budget-spent` if the privacy budget does not allow it.
   */
  encode(from: {
    readonly base: Cid;
    readonly baseHeight: number;
    readonly k?: number;
    /** Merged into the delta, whose tokens, steps and loss remain the host's own. */
    readonly pool?: readonly PooledDelta[];
    readonly probe?: ProbeOrder;
  }): Promise<EncodedDelta>;
}

/** What pools, offline training and probes need beyond `LocalTrainer`. */
export interface PoolTrainer {
  /** A sent delta leaves the local parameters, as if a block had taken it. Does nothing for an unknown one. */
  handOver(blob: Cid): Promise<void>;
  /** Drops the steps that no delta has yet, and the optimizer's memory of them. Durable when it resolves. */
  discardUnsent(): Promise<void>;
  /** Absent without a probe or without data. */
  probeStatus(order: ProbeOrder): Promise<ProbeStatus | undefined>;
}
