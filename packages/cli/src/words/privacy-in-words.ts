/**
 * What a peer promises to the people in its data, in words. The name of a unit is anybody's text: whoever prints it makes it
 * `printable`.
 */
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { type Guarantee, isAtLeast } from '@murmuration/privacy';
import { askedInWords } from '@murmuration/protocol';

type PrivacyStatus = NonNullable<PeerStatus['privacy']>;

/** `ε 8, δ 1e-6 for each document`. */
export const guaranteeInBrief = ({ epsilon, delta, unit }: Guarantee): string =>
  `ε ${epsilon}, δ ${delta.toExponential()} for each ${unit}`;

/** How much of it is used up, where there is room for some words only. */
export const spentInBrief = ({ spent, guarantee }: PrivacyStatus): string =>
  `ε ${spent.toFixed(2)} of ${guarantee.epsilon}`;

/** What no promise covers. */
export const openStepsInWords = (steps: number): string =>
  `${steps} ${steps === 1 ? 'step' : 'steps'} trained earlier without differential privacy. Other peers may get ` +
  'those deltas; a newly created run does not contain them, unless it begins with these weights';

/** The same with all that is known. */
export function privacyInWords(status: PrivacyStatus): string {
  const { guarantee, roundsLeft, isClaimed, stepsWithoutNoise: before = 0 } = status;
  const { delta, unit } = guarantee;
  const left =
    roundsLeft > 0
      ? `with budget for about ${roundsLeft} more ${roundsLeft === 1 ? 'round' : 'rounds'}`
      : 'no privacy budget left';
  const said = isClaimed
    ? 'contributions state the guarantee'
    : 'contributions in this run cannot state the guarantee';
  const open = before > 0 ? `. NOT COVERED: ${openStepsInWords(before)}` : '';
  return `${spentInBrief(status)} is spent (δ ${delta.toExponential()}, for each ${unit}), ${left}; ${said}${open}`;
}

/** What it means that the owner wants another promise than the last time. */
export function newPromiseInWords({ before, guarantee }: Extract<PeerEvent, { kind: 'privacy' }>): string {
  if (!guarantee)
    return (
      'this peer trains WITHOUT DIFFERENTIAL PRIVACY from now on: its deltas can reveal its training data, and cannot be ' +
      `taken back${before ? `. The previous guarantee was ${guaranteeInBrief(before)}: to restore it, pass --privacy ${askedInWords(before)}` : ''}`
    );
  const promise = `this peer trains with differential privacy: ${guaranteeInBrief(guarantee)}`;
  if (before && !isAtLeast(guarantee, before))
    return `${promise}. THE PREVIOUS GUARANTEE WAS ${guaranteeInBrief(before)}: deltas sent from now on may reveal more of the training data`;
  return `${promise}. Training stops when this privacy budget is spent`;
}
