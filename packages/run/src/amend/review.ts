import type { PeerId, RunConfig } from '@murmuration/base';
import { lastStatus } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { type AmendmentPlan, planOf } from '../audit/amendment-plan.ts';

/** What an owner is shown before it signs or accepts an amendment. */
export interface AmendmentReview extends AmendmentPlan {
  /** The first and last of this peer's certified rounds that are discarded; absent if none is. */
  readonly lost?: { readonly from: number; readonly to: number };
  /** Of a roll-back: peers that have not confirmed this peer's round as the newest, so that more may be lost. */
  readonly unconfirmed?: readonly PeerId[];
  /** Present if peers before 0.7.0 can be in the run, which cannot follow: those that were last connected. */
  readonly outdated?: readonly { readonly peer: PeerId; readonly version: string }[];
}

/** `height`: of this peer's newest round. */
export function reviewOf(
  store: Store,
  run: RunConfig,
  successor: RunConfig,
  height: number,
): AmendmentReview {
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
