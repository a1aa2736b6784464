import type { Cid } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/parameters';
import type { PooledDelta } from '@murmuration/parameters/internal';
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
 * Where the wall time since the first inner step of this process went. Utilisation is the share of training in it; what
 * none of the three took, the engine waited.
 */
export interface TimeUse {
  readonly wallSeconds: number;
  readonly trainingSeconds: number;
  /** Evaluations and continuations that somebody asked for. */
  readonly evaluationSeconds: number;
  /** Encoding, judging and applying deltas, checkpoints, snapshots. */
  readonly callsSeconds: number;
}

/** Inner steps on this peer's data, and the deltas that result from them. */
export interface LocalTrainer {
  /**
   * Does inner steps on the local parameters at this round's learning rate, until done or paused. Steps that are not
   * finite are not taken and do not count. Ends early where the certified parameters, too, give nothing finite. Throws
   * `budget-spent` where what was promised allows no further step.
   */
  train(plan: {
    readonly steps: number;
    readonly round: number;
    /** Of all peers together, where the ledger counts them. */
    readonly samples?: number;
  }): Promise<TrainProgress>;
  /** Ends a running `train` within one step. */
  pause(): Promise<void>;
  /**
   * Encodes what was trained since the last time, with error feedback; durable (checkpoint and blob) when it resolves.
   * Each block may be the base of one delta. Of each chunk `k` values are sent, within the run's bounds; as many as it
   * allows unless given. Throws `EngineError` `not-finite` when the local parameters are not: what was trained is then
   * given up; `budget-spent` where what was promised does not allow it.
   */
  encode(from: {
    readonly base: Cid;
    readonly baseHeight: number;
    readonly k?: number;
  }): Promise<EncodedDelta>;
}

/** What pools and generative replay need beyond `LocalTrainer`. */
export interface PoolTrainer {
  train(plan: Parameters<LocalTrainer['train']>[0] & { readonly absence?: Absence }): Promise<TrainProgress>;
  /** Merges `pool` into the delta, whose tokens, steps and loss remain the host's own. */
  encode(
    from: Parameters<LocalTrainer['encode']>[0] & { readonly pool?: readonly PooledDelta[] },
  ): Promise<EncodedDelta>;
  /** A sent delta leaves the local parameters, as if a block had taken it. Does nothing for an unknown one. */
  handOver(blob: Cid): Promise<void>;
}
