import type { FoundOptions } from '@murmuration/run';
import { overlapSteps, privateRounds, roundsMax, seats } from './defaults.ts';
import type { TrainOptions } from './train-options.ts';

export interface Terms {
  readonly options: Partial<TrainOptions>;
  readonly trusted: FoundOptions['trusted'];
}

/** Who takes part and for how long: friends with the link, until the run converges, unless the founder says otherwise. */
export function termsOf(
  { strangers, quorum, privacy, askPrivacy }: TrainOptions,
  given: Partial<TrainOptions>,
): Terms {
  const isTrusted = !strangers && quorum === 'crash';
  const isPrivate = Boolean(privacy || askPrivacy);
  const earlyStopping = isTrusted && !isPrivate && given.rounds === undefined;
  const options: Terms['options'] = {
    closed: !strangers,
    overlap: overlapSteps,
    ...(isTrusted && seats),
    ...(isPrivate && { rounds: privateRounds }),
    ...(earlyStopping && { rounds: roundsMax, schedule: 'constant' }),
  };
  return { options, trusted: isTrusted ? { earlyStopping } : undefined };
}
