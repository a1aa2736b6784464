import type { RunConfig } from '@murmuration/base';
import { lastStatus, savedConfig } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { type AmendmentPlan, planOf } from '../audit/amendment-plan.ts';

/** A budget's noise was calibrated to the planned steps, and stays. Another peer's rest is known only by that plan. */
function budgetEndOf(store: Store, run: RunConfig, successor: RunConfig, round: number): number | undefined {
  if (run.trusted?.earlyStopping) return undefined;
  const own = lastStatus(store)?.status.privacy;
  if (!own && !run.privacy && !savedConfig(store).privacy) return undefined;
  const planned = Math.max(0, run.rounds - round + 1);
  const endAfter = (rounds: number): number =>
    round + Math.ceil((rounds * run.round.steps) / successor.round.steps);
  const end = endAfter(own?.roundsLeft ?? planned);
  return Math.max(end, endAfter(planned)) < successor.rounds ? end : undefined;
}

/** `height`: of this peer's newest round. */
export function reviewOf(store: Store, run: RunConfig, successor: RunConfig, height: number): AmendmentPlan {
  const plan = planOf(run, successor);
  const from = plan.back === null ? plan.round : plan.back + 1;
  // Version 0.9.0 knows format 9, and advertises 0.8.0.
  const outdated = (lastStatus(store)?.met ?? []).flatMap(({ peer, version }) =>
    successor.protocol > 9 && version && /^0\.[0-8]\./.test(version) ? [{ peer, version }] : [],
  );
  const budgetEnd = budgetEndOf(store, run, successor, plan.round);
  return {
    ...plan,
    ...(budgetEnd && { budgetEnd }),
    ...(from <= height && { lost: { from, to: height } }),
    ...(run.protocol < successor.protocol && { outdated }),
  };
}
