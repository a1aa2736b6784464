/** What the features of a request mean for each other. */

import { conflictIn, whyOff } from '@murmuration/base';
import { type Guarantee, singleUnits } from '@murmuration/privacy';
import { badOption } from '../errors.ts';
import { warn } from './progress.ts';
import type { Request } from './request.ts';

function withoutRobustRule(request: Request): Request {
  const { aggregation = 'mean', before, liars: _, ...others } = request;
  const reason = (aggregation !== 'mean' || before) && whyOff('robust', { secure: request.sites });
  if (!reason) return request;
  warn(request, `ignoring --aggregation, --before and --liars: ${reason}. Omit them, or --sites.`);
  return others;
}

/** A founder whose unit is the record must not keep others from protecting their patients. */
const askedOfAll = ({ unit, ...bounds }: Guarantee): NonNullable<Request['askPrivacy']> => ({
  asked: singleUnits.some((single) => single === unit) ? bounds : { ...bounds, unit },
});

/**
 * `pool` implies `strangers`. The founder's guarantee is required of all, except in a pool, whose ledger cannot show
 * guarantees. Throws `RunError` `bad-option`.
 */
export function combine(request: Request): Request {
  const { pool, sites, privacy, askPrivacy, minPeers, earnedAfter, scores = 'none' } = request;
  const conflict = conflictIn({
    pools: pool,
    secure: sites,
    parts: request.part ?? request.parts,
    askPrivacy,
    privacy: request.plan && privacy,
    plan: request.plan,
    optionalPrivacy: askPrivacy?.asked === null,
    minPeers,
    earnedAfter,
    scores: scores !== 'none',
    strangers: request.strangers || request.quorum === 'byzantine',
    // The peer checks the other pairs of its own options, with its own error codes.
    patience: pool && request.patience,
  });
  if (conflict) throw badOption(conflict.message);
  return {
    ...withoutRobustRule(request),
    ...(privacy && !pool && { askPrivacy: askPrivacy ?? askedOfAll(privacy) }),
    ...(pool && { strangers: true }),
  };
}
