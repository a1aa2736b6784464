import type { PeerId } from '@murmuration/base';

/** Shares of a pool, which add up to 1. */
export interface PoolWeights {
  /** The host's. */
  readonly own: number;
  /** In the order of the deltas. */
  readonly weights: readonly number[];
}

interface Claim {
  readonly author: PeerId;
  readonly steps: number;
  readonly isInvited: boolean;
}

/**
 * An author that made all `roundSteps` counts as much as the host, and no claim gets it more. Fewer steps count by their
 * square root: in proportion they would drown slow peers' data. Anonymous authors together get at most `anonymousShare`.
 */
export function poolWeights(deltas: readonly Claim[], anonymousShare: number, roundSteps = 1): PoolWeights {
  const counts = new Map<PeerId, number>();
  for (const { author } of deltas) counts.set(author, (counts.get(author) ?? 0) + 1);
  const voiceOf = ({ author, steps }: Claim): number =>
    Math.sqrt(Math.min(1, Math.max(1, steps) / roundSteps)) / (counts.get(author) as number);
  let [known, anonymous] = [1, 0];
  for (const delta of deltas)
    if (delta.isInvited) known += voiceOf(delta);
    else anonymous += voiceOf(delta);
  const share = Math.min(anonymousShare, anonymous / (known + anonymous));
  const own = (1 - share) / known;
  return {
    own,
    weights: deltas.map((delta) => voiceOf(delta) * (delta.isInvited ? own : share / anonymous)),
  };
}
