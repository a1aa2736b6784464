/** How a run weighs what its peers bring, where it does more than to take the mean. */

import type { RunRules } from '@murmuration/run';
import { formatDuration, formatShare } from '@murmuration/system/command';
import { anonymousInWords } from './pool-in-words.ts';

/** Nothing of a run whose members count alike. */
export function rulesInWords({ aggregation, scores, quorum, pools }: RunRules): string | undefined {
  const { rule, before = [], liars, weights, guestShare } = aggregation;
  const isPlain = rule === 'mean' && before.length === 0 && !weights && !scores && !pools;
  if (isPlain) return undefined;
  return [
    [rule, ...(before.length > 0 ? [`after ${before.join(' and ')}`] : [])].join(' '),
    ...(liars === undefined ? [] : [`assumes up to ${formatShare(liars)} Byzantine peers`]),
    ...(weights
      ? [`peers are weighted by their ${weights === 'text' ? 'amount of text' : 'sample count'}`]
      : []),
    ...(scores
      ? [
          scores.weigh
            ? 'members score all contributions, and scores affect weights'
            : 'members score all contributions',
        ]
      : []),
    ...(pools ? [anonymousInWords(pools), `a round takes at least ${formatDuration(pools.roundMs)}`] : []),
    ...(weights === 'samples' || pools
      ? []
      : [`guests together have at most ${formatShare(guestShare)} of the members' weight`]),
    ...(quorum === 'byzantine' ? ['only invited members vote'] : []),
  ].join('; ');
}
