/** What `murmur amend` prints before it asks. */
import type { AmendmentPlan } from '@murmuration/run';
import { changesInWords } from './amendment-in-words.ts';

const lossInWords = ({ from, to }: NonNullable<AmendmentPlan['lost']>): string =>
  from === to ? `1 certified round, ${to}` : `${to - from + 1} certified rounds, ${from} to ${to}`;

function budgetInWords({ budgetEnd, changes }: AmendmentPlan): string {
  const hasNewLots = changes.some(({ setting }) => setting === 'inner.accumulate');
  return (
    `privacy budgets end at about round ${budgetEnd}, before the run does${hasNewLots ? ', unless the new lot size recalibrates their noise' : ''}. ` +
    'Private peers then stop training. To finish the run, choose fewer --steps or --rounds.'
  );
}

export const reviewInWords = (review: AmendmentPlan): string =>
  [
    `Amendment after round ${review.round - 1}:`,
    ...changesInWords(review),
    `discards ${review.lost ? lossInWords(review.lost) : "none of this peer's rounds"}`,
    ...(review.outdated ? ['applies the rules of this version; older peers may have to update'] : []),
    ...(review.budgetEnd ? [`Warning: ${budgetInWords(review)}`] : []),
    ...(review.warning ? [`Warning: ${review.warning}`] : []),
  ].join('\n  ');

function consentInWords(changes: AmendmentPlan['changes']): string | false {
  if (changes.some(({ follow }) => follow === 'consent'))
    return 'Each peer that trains stops until its owner agrees with `murmur amend --accept`.';
  return (
    changes.some(({ setting }) => setting === 'founders') &&
    'Peers follow by themselves. Only a volunteer that becomes a founder waits for `murmur amend --accept`.'
  );
}

/** For a founder. */
export const consequencesOf = (
  { round, back, changes, excluded, newSecret, unconfirmed, outdated = [] }: AmendmentPlan,
  isRunning: boolean,
): readonly string[] =>
  [
    back !== null &&
      `All peers lose their work after round ${back}, also what they train until the last founder signs. Exports and copies stay as they are.`,
    unconfirmed !== undefined &&
      `More may be lost: round ${round - 1} was not confirmed as the newest by ${unconfirmed.join(', ')}. A peer with later rounds stops and asks its owner.`,
    back !== null &&
      excluded.length === 0 &&
      'A peer that still has the unwanted data trains on them again, unless you exclude it with --without.',
    newSecret && 'All earlier links stop working. The other peers need the new link from you.',
    excluded.length > 0 &&
      !newSecret &&
      'Without --new-secret, an excluded person can return under another peer id.',
    !newSecret && consentInWords(changes),
    changes.some(({ setting }) => setting === 'founders') &&
      "Every founder votes, so rounds may wait until the founders' peers are online.",
    ...outdated.map(
      ({ peer, version }) => `${peer} has murmur ${version}, and stays behind until it is updated.`,
    ),
    back === null &&
      !isRunning &&
      `This peer is stopped. A peer with rounds after ${round - 1} would stop and ask its owner.`,
  ].filter((line) => line !== false);
