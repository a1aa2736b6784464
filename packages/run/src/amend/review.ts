import type { RunConfig } from '@murmuration/base';
import { lastStatus } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { type AmendmentPlan, planOf } from '../audit/amendment-plan.ts';

/** `height`: of this peer's newest round. */
export function reviewOf(store: Store, run: RunConfig, successor: RunConfig, height: number): AmendmentPlan {
  const plan = planOf(run, successor);
  const from = plan.back === null ? plan.round : plan.back + 1;
  const outdated = (lastStatus(store)?.met ?? []).flatMap(({ peer, version }) =>
    version && /^0\.[0-6]\./.test(version) ? [{ peer, version }] : [],
  );
  return {
    ...plan,
    ...(from <= height && { lost: { from, to: height } }),
    ...(run.protocol < successor.protocol && { outdated }),
  };
}
