import type { ViewProps } from '../view-props.ts';

/** What a fine-tuned model recalls of this peer's data, and what it has kept. A public dashboard has no status, so none. */
export function OutcomeCard({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { texts, say, share, number } = words;
  const { recall, kept } = heard.picture.status?.outcome ?? {};
  if (!recall && !kept) return null;
  const stats = [
    ['recall', recall, recall?.before === undefined ? '' : `${share(recall.before)} → `],
    ['kept', kept, ''],
  ] as const;
  return (
    <article class="metrics">
      <h2>{texts.outcome.title}</h2>
      <dl class="stats">
        {stats.map(
          ([name, measured, before]) =>
            measured && (
              <div key={name}>
                <dt>{say(texts.outcome[name], { round: number(measured.round) })}</dt>
                <dd>
                  <strong>
                    <bdi dir="ltr">{before + share(measured.share)}</bdi>
                  </strong>{' '}
                  <span class="quiet">{texts.outcome[`${name}Means`]}</span>
                </dd>
              </div>
            ),
        )}
      </dl>
    </article>
  );
}
