import { shortName } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';

/** Lists are of peers. */
const shown = (value: unknown): string =>
  Array.isArray(value) ? value.map((peer) => shortName(String(peer))).join(', ') : String(value ?? '–');

/** What the founders have changed, the newest first. */
export function AmendmentsCard({
  heard,
  words: { texts, say, number },
}: ViewProps): preact.JSX.Element | null {
  const { amendments } = heard.picture.run;
  if (!amendments) return null;
  return (
    <article class="amendments">
      <h2>{texts.amendments.title}</h2>
      <dl>
        {amendments.toReversed().map(({ round, back, changes, excluded, newSecret }) => (
          <div key={round}>
            <dt>
              {texts.learning.round} {number(round)}
            </dt>
            {back !== null && <dd>{say(texts.amendments.back, { round: number(back) })}</dd>}
            {changes.map(({ setting, before, after }) => (
              <dd key={setting}>
                <bdi dir="ltr">{`${setting}: ${shown(before)} → ${shown(after)}`}</bdi>
              </dd>
            ))}
            {excluded.length > 0 && <dd>{say(texts.amendments.excluded, { peers: shown(excluded) })}</dd>}
            {newSecret && <dd>{texts.amendments.newSecret}</dd>}
          </div>
        ))}
      </dl>
    </article>
  );
}
