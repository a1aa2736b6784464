import type { Cid, RunConfig } from '@murmuration/base';
import { type AmendmentPlan, planOf } from './amendment-plan.ts';

/** An amendment that has taken effect. */
export interface PastAmendment extends AmendmentPlan {
  /** The successor's id. */
  readonly runId: Cid;
}

/** Between the runs of a chain, the oldest first. Each lists only the exclusions that it adds. */
export const amendmentsOf = (
  chain: readonly { readonly run: RunConfig; readonly runId: Cid }[],
): readonly PastAmendment[] =>
  chain.flatMap(({ run, runId }, at) => {
    const before = chain[at - 1]?.run;
    if (!before) return [];
    const plan = planOf(before, run);
    return {
      ...plan,
      runId,
      excluded: plan.excluded.filter((peer) => !before.follows?.excluded.includes(peer)),
    };
  });
