/** Where a peer that trains with noise stands, and what it may say of its deltas. */
import { EngineError, type RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { EngineState } from '@murmuration/engine';
import type { Guarantee } from '@murmuration/privacy';
import type { PrivacyClaim } from '@murmuration/protocol';
import type { TrainProgress } from '@murmuration/training';

/** A peer's differential privacy guarantee and the budget spent so far. */
export interface PrivacyStatus {
  readonly guarantee: Guarantee;
  /** The ε spent so far. */
  readonly spent: number;
  /** How many more rounds it can train, about. */
  readonly roundsLeft: number;
  /** Whether its contributions declare the guarantee; in most runs they do not. */
  readonly isClaimed: boolean;
  /** Steps trained without differential privacy, which the guarantee does not cover; absent if none. */
  readonly stepsWithoutNoise?: number;
}

export class PrivacyWatch {
  readonly #run: Pick<RunConfig, 'privacy' | 'round'>;
  readonly #guarantee: Guarantee | undefined;
  readonly #stepsWithoutNoise: number;
  readonly #roundSteps: number;
  #spent: number;
  /** With the step after which nothing is left. */
  #lastStep: number;
  #step: number;

  constructor(
    run: Pick<RunConfig, 'privacy' | 'round'>,
    { privacy, step }: Pick<EngineState, 'privacy' | 'step'>,
    inheritedSteps = 0,
  ) {
    this.#run = run;
    this.#guarantee = privacy?.guarantee;
    this.#stepsWithoutNoise = inheritedSteps + (privacy?.stepsWithoutNoise ?? 0);
    this.#roundSteps = privacy?.roundSteps ?? run.round.steps;
    this.#spent = privacy?.spent ?? 0;
    this.#step = step;
    this.#lastStep = step - (privacy?.unpaidSteps ?? 0) + (privacy?.stepsLeft ?? 0);
  }

  /** Absent where the peer trains without noise. */
  get status(): PrivacyStatus | undefined {
    if (!this.#guarantee) return undefined;
    return {
      guarantee: this.#guarantee,
      spent: this.#spent,
      roundsLeft: Math.max(0, Math.floor((this.#lastStep - this.#step) / this.#roundSteps)),
      isClaimed: this.#run.privacy !== undefined,
      ...(this.#stepsWithoutNoise > 0 && { stepsWithoutNoise: this.#stepsWithoutNoise }),
    };
  }

  noteProgress({ step }: Pick<TrainProgress, 'step'>): void {
    this.#step = step;
  }

  noteDelta({ spent }: Pick<EncodedDelta, 'spent'>): void {
    this.#spent = Math.max(this.#spent, spent ?? 0);
  }

  /** The engine refuses to learn more. Its error includes what other peers have spent of the same budget. */
  noteSpent(refusal?: unknown): void {
    if (refusal instanceof EngineError) this.noteDelta({ spent: Number(refusal.facts.spent ?? 0) });
    this.#lastStep = this.#step;
  }

  /**
   * What a contribution says of its delta; `undefined` in a run where none says anything. A delta from before the peer
   * promised as much as it does promises nothing.
   */
  claimOf({ spent }: Pick<EncodedDelta, 'spent'>): PrivacyClaim | null | undefined {
    if (!this.#run.privacy) return undefined;
    const isKept = this.#guarantee && spent !== undefined && spent <= this.#guarantee.epsilon;
    return isKept ? { ...(this.#guarantee as Guarantee), mechanism: 'gaussian' } : null;
  }
}
