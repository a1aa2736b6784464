/**
 * Early stopping with differential privacy (R141): a peer is improving until its planned steps are used. No loss enters.
 * The privacy ledger is the only state, so a restart, a restore, an amendment or changed files begin nothing anew.
 */
import type { Cid, RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { EngineState } from '@murmuration/engine';
import { privateValidationSteps } from '../defaults.ts';
import type { EarlyStopping } from './early-stopping.ts';
import type { ProbeWatch } from './probe-watch.ts';

export type Stopping = EarlyStopping | PlannedStopping | ProbeWatch;

export class PlannedStopping {
  readonly validationRows: undefined;
  /** A delta of an earlier process, which is announced again. */
  readonly #charged: Cid | undefined;
  #stepsLeft: number;
  #unvalidatedSteps = 0;

  constructor(stepsLeft: number, charged?: Cid) {
    this.#stepsLeft = stepsLeft;
    this.#charged = charged;
  }

  get isUnfinished(): boolean {
    return this.#stepsLeft > 0;
  }

  get stepsExpected(): number {
    return this.#stepsLeft;
  }

  get isValidationDue(): boolean {
    return this.#unvalidatedSteps >= (this.isUnfinished ? privateValidationSteps : 1);
  }

  noteLoss(): void {
    this.#unvalidatedSteps = 0;
  }

  noteFinalRecall(): boolean {
    return false;
  }

  /** Another peer on the same data may use the budget up early. */
  noteSpent(): void {
    this.#stepsLeft = 0;
  }

  /** Counts a delta, and returns `improving` for its contribution. */
  announce({ blob, steps }: Pick<EncodedDelta, 'blob' | 'steps'>): boolean {
    if (blob !== this.#charged) this.#stepsLeft -= steps;
    this.#unvalidatedSteps += steps;
    return this.isUnfinished;
  }
}

/** Of a private peer that trains in a run with early stopping. */
export const plannedStoppingOf = (
  { trusted }: Pick<RunConfig, 'trusted'>,
  { privacy, newest }: Pick<EngineState, 'privacy' | 'newest'>,
): PlannedStopping | undefined =>
  trusted?.earlyStopping && privacy ? new PlannedStopping(privacy.stepsLeft, newest?.blob) : undefined;
