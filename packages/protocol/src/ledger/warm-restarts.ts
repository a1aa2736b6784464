/** When the learning rate's schedule began: a part of the ledger state, so that all peers train at the same rate. */
import type { Contribution } from '../block.ts';
import { type ConvergencePart, hasConverged } from './convergence.ts';
import type { SampleCountsPart } from './sample-counts.ts';

export interface RestartsPart {
  /** A height; only in runs whose schedule restarts. */
  readonly restartedAt?: number;
}

/** R149: Whether a block brings new data: a new author, or one that resumes a converged run. */
export const restartsSchedule = (
  before: ConvergencePart & SampleCountsPart & { readonly tokens: number },
  contributions: readonly Contribution[],
): boolean =>
  contributions.some(
    ({ author, testimony }) =>
      (testimony?.improving && hasConverged(before)) || !before.samples?.some(({ peer }) => peer === author),
  );
