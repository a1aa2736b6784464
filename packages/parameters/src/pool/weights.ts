import type { PeerId } from '@murmuration/base';

/** Shares of a pool, which add up to 1. */
export interface PoolWeights {
  /** The host's. */
  readonly own: number;
  /** In the order of the deltas. */
  readonly weights: readonly number[];
}

/**
 * Each author counts as much as the host, whatever it claims, and its deltas share that weight. Anonymous authors
 * together get at most `anonymousShare`.
 */
export function poolWeights(
  deltas: readonly { readonly author: PeerId; readonly isInvited: boolean }[],
  anonymousShare: number,
): PoolWeights {
  const counts = new Map<PeerId, number>();
  for (const { author } of deltas) counts.set(author, (counts.get(author) ?? 0) + 1);
  const partOf = (author: PeerId): number => 1 / (counts.get(author) as number);
  let [known, anonymous] = [1, 0];
  for (const { author, isInvited } of deltas)
    if (isInvited) known += partOf(author);
    else anonymous += partOf(author);
  const share = Math.min(anonymousShare, anonymous / (known + anonymous));
  const own = (1 - share) / known;
  return {
    own,
    weights: deltas.map(({ author, isInvited }) => partOf(author) * (isInvited ? own : share / anonymous)),
  };
}
