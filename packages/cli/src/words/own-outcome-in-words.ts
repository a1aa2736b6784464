/** Gain and recitation, beside recall and drift. Only the peer's owner sees them. */
import type { Outcome } from '@murmuration/peer';
import { outcomeRows } from '@murmuration/run';
import { counted, formatBytes, formatShare } from '@murmuration/system/command';

type Figure<Name extends keyof Outcome> = Omit<NonNullable<Outcome[Name]>, 'round'> & {
  readonly round?: number;
};
export type Figures = { readonly [Name in keyof Outcome]?: Figure<Name> };

const change = (before: number | undefined, now: number, format: (value: number) => string): string =>
  `${before === undefined ? '' : `${format(before)} → `}${format(now)}`;

function recitationInWords({
  training,
  heldOut,
  isReciting,
  isInconclusive,
  hasStopped,
}: Figure<'recitation'>): string {
  if (training.passages === 0)
    return 'not tested: the text is too short, or consists of labels, patterns and values from the prompt. The model may still repeat it';
  const control =
    heldOut.passages > 0 ? `, against ${heldOut.completed} of ${heldOut.passages} held-out ones` : '';
  const otherwise = isInconclusive
    ? 'The model may recite your text: there are too few passages to tell'
    : 'That is no evidence of recitation';
  const verdict = isReciting ? 'The model recites your text' : otherwise;
  return (
    `${training.completed} of ${counted(training.passages, 'training passage')} ${training.completed === 1 || training.passages === 1 ? 'is' : 'are'} partly completed word for word${control}. ` +
    `${verdict}${hasStopped ? `${isReciting ? '' : '. An earlier round recited'}, so this peer has stopped contributing` : ''}`
  );
}

/** A name and a text for each that was measured. `isHeldOut`: on the validation split. */
export function ownOutcomeRows(figures: Figures = {}, isHeldOut = true): [string, string][] {
  const { gain, retained, answers, recitation, bagOfWords: words } = figures;
  const side = isHeldOut ? 'held-out ' : '';
  const isWorse = gain?.before !== undefined && gain.bitsPerByte > gain.before;
  const texts = {
    gain:
      gain &&
      `${change(gain.before, gain.bitsPerByte, (bits) => bits.toFixed(3))} bits per byte on ${formatBytes(gain.bytes)} of ${side}text`,
    retained:
      retained &&
      `${formatShare(retained.share)} of your gain in validation loss remained when this peer returned`,
    answers:
      answers &&
      `exact match ${change(answers.before?.exactMatch, answers.exactMatch, formatShare)}, ` +
        `chrF ${change(answers.before?.chrF, answers.chrF, (score) => score.toFixed(1))} on ${counted(answers.examples, `${side}conversation`)}`,
    recitation: recitation && recitationInWords(recitation),
    baseline:
      words &&
      `a bag of words from this peer's training rows gets ${formatShare(words.accuracy)} right, and the model ${formatShare(words.modelAccuracy)}, ` +
        `on ${counted(words.samples, `${side}row`)} within this peer's ${words.classes} classes`,
  };
  const rows = (['gain', 'retained', 'answers', 'recitation', 'baseline'] as const).flatMap(
    (name): [string, string][] => {
      const round = (name === 'baseline' ? words : figures[name])?.round;
      const label = name === 'gain' && isWorse ? 'worse' : name;
      return texts[name] ? [[label, `${texts[name]}${round ? ` (round ${round})` : ''}`]] : [];
    },
  );
  return [...rows, ...outcomeRows(figures)];
}
