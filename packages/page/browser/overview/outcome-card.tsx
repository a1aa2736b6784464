import type { ViewProps } from '../view-props.ts';
import { type Stat, Stats } from './stats.tsx';

const change = (before: number | undefined, now: number, format: (value: number) => string): string =>
  `${before === undefined ? '' : `${format(before)} → `}${format(now)}`;

/** What a fine-tuned model has gained, recites, recalls, and how far it has drifted. A public dashboard has no status, so none. */
export function OutcomeCard({ heard, words }: ViewProps): preact.JSX.Element | null {
  const {
    texts: { outcome: texts },
    say,
    share,
    number,
    decimal,
  } = words;
  const { outcome } = heard.picture.status ?? {};
  if (!outcome || outcome.bagOfWords) return null;
  const { gain, retained, answers, recitation, recall, kept } = outcome;
  const stat = (
    name: string,
    { round }: { readonly round: number },
    value: string,
    detail: string,
  ): Stat => ({
    name: say(name, { round: number(round) }),
    value: <bdi dir="ltr">{value}</bdi>,
    detail,
  });
  function recited(found: NonNullable<typeof recitation>): Stat {
    const { training, heldOut, isReciting } = found;
    const counts = ({ completed, passages }: typeof training): string =>
      `${number(completed)}/${number(passages)}`;
    if (training.passages === 0) return stat(texts.recitation, found, '–', texts.noPassages);
    const otherwise = found.isInconclusive ? texts.inconclusive : texts.noEvidence;
    const control = heldOut.passages > 0 ? say(texts.control, { counts: counts(heldOut) }) : '';
    return stat(
      texts.recitation,
      found,
      counts(training),
      `${texts.recitationMeans} ${control} ${isReciting ? texts.recites : otherwise}`,
    );
  }
  const answered = say(texts.answersMeans, { count: number(answers?.examples ?? 0) });
  const stats = [
    gain &&
      stat(
        texts.gain,
        gain,
        change(gain.before, gain.bitsPerByte, decimal),
        say(texts.gainMeans, { count: number(gain.bytes) }),
      ),
    answers &&
      stat(
        texts.exactMatch,
        answers,
        change(answers.before?.exactMatch, answers.exactMatch, share),
        answered,
      ),
    answers &&
      stat(
        texts.chrF,
        answers,
        change(answers.before?.chrF, answers.chrF, (score) => number(Math.round(score))),
        texts.chrFMeans,
      ),
    retained && stat(texts.retained, retained, share(retained.share), texts.retainedMeans),
    recitation && recited(recitation),
    recall && stat(texts.recall, recall, change(recall.before, recall.share, share), texts.recallMeans),
    kept && stat(texts.kept, kept, decimal(Math.log(1 / kept.share)), texts.keptMeans),
  ];
  return (
    <article class="metrics">
      <h2>{texts.title}</h2>
      <Stats stats={stats} />
    </article>
  );
}
