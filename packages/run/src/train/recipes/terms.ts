import type { RunModel } from '@murmuration/peer';
import { privateRounds } from '@murmuration/recipe/presets';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { roundsMax } from '../../create/schedule.ts';
import type { TaskSettings } from '../../create/settings.ts';
import type { FoundOptions } from '../../govern/found.ts';

/** Guests get a seat after their first round, and lose it after missing so many. */
const seats = { earnedAfter: 1, silentAfter: 8 } as const;

/** A step that builds on what all have learned is worth more than the time that a round takes to certify. */
const overlapSteps = 0;

/** Who takes part and for how long: friends with the link, until the run converges, unless the founder says otherwise. */
export function termsOf(request: Request): TaskSettings {
  const { strangers, quorum, sites, minPeers = sites?.length, rounds } = request;
  const isTrusted = !strangers && quorum !== 'byzantine';
  const isPrivate = isPrivateRun(request);
  const earlyStopping = isTrusted && !isPrivate && rounds === undefined;
  return {
    closed: !strangers,
    overlap: overlapSteps,
    ...(isTrusted && { ...seats, trusted: { earlyStopping, alwaysOn: true, ...(minPeers && { minPeers }) } }),
    ...(isPrivate && { rounds: privateRounds }),
    ...(earlyStopping && { rounds: roundsMax }),
  };
}

/**
 * A language model ends on its best round. Other models keep the last one: a site's loss may rise while a classifier
 * approaches the pooled risks, and Whisper's while its error rate falls.
 */
export function withBestRound(options: FoundOptions, { data, localFrom }: RunModel): FoundOptions {
  const { trusted, sites, trunk } = options;
  if (!trusted?.earlyStopping || data.kind !== 'text' || sites || trunk || localFrom) return options;
  return { ...options, trusted: { ...trusted, restoreBest: true } };
}
