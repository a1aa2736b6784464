/** A new run whose first peer hosts a pool is public. */
import { type RunConfig, second } from '@murmuration/base';
import { badOption } from '../errors.ts';
import type { Request } from './request.ts';
import { flagOf, type RunSettings } from './settings.ts';

const conflicts = {
  askPrivacy: "the ledger cannot show volunteers' guarantees. Each peer can still use --privacy",
  sites: 'secure aggregation needs a fixed list of sites',
  minPeers: 'a public run counts only its members',
  patience: "your validation loss does not show whether volunteers' data still improve the model",
  earnedAfter: 'volunteers become members only by invitation',
} as const;

export const poolSettingIn = (settings: Partial<RunSettings>): string | undefined =>
  (['minRound', 'anonymousShare'] as const).find((key) => settings[key] !== undefined);

export const poolsOf = ({
  minRound,
  anonymousShare,
}: Partial<RunSettings>): Partial<NonNullable<RunConfig['pools']>> => ({
  ...(minRound !== undefined && { roundMs: Math.round(minRound * second) }),
  ...(anonymousShare !== undefined && { anonymousShare }),
});

/** `pool` implies `strangers`. Throws `RunError` `bad-option`. */
export function withPublicTerms(request: Request): Request {
  const idle = !request.pool && poolSettingIn(request);
  if (idle) throw badOption(`${flagOf(idle)} requires --pool, which makes the run public.`);
  if (!request.pool) return request;
  for (const [key, reason] of Object.entries(conflicts))
    if (request[key as keyof typeof conflicts])
      throw badOption(`Cannot use --pool with ${flagOf(key)}: ${reason}. Omit one of the two.`);
  return { ...request, strangers: true };
}
