import type { AggregationRuleName, Preparation } from '@murmuration/base';
import type { SparseDelta } from '../sparse-delta.ts';

/** One input of a block. */
export interface WeightedDelta {
  readonly delta: SparseDelta;
  /** Factor in (0, 1] that scales the delta. */
  readonly clip: number;
  /** Weight in the aggregate, > 0. */
  readonly weight: number;
}

/** What a run says of how its deltas become one. */
export interface AggregationChoice {
  /** The mean unless given. */
  readonly rule?: AggregationRuleName | undefined;
  /** What deltas go through before the rule, in this order. */
  readonly before?: readonly Preparation[] | undefined;
  /** The share of all weight, below one half, that may lie; a quarter unless given. */
  readonly liars?: number | undefined;
}

/** How a block makes one change of many deltas, and how long its vectors are. */
export interface AggregationRule extends AggregationChoice {
  /** What chance may depend on: the block that the deltas go on from. */
  readonly parent?: string | undefined;
  /**
   * In [0, 16]; how much what few say counts. Of the mean: the divisor of a coordinate is max(Σ weights of its senders,
   * κ · √(Σ squared weights of all)).
   */
  readonly kappa: number;
  /** Number of parameters. */
  readonly length: number;
}
