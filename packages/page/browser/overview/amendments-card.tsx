import type { AmendmentPlan } from '@murmuration/run';
import { shortName } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import type { Words } from '../words.ts';

type Change = AmendmentPlan['changes'][number];

function shown(value: unknown): string {
  if (Array.isArray(value)) return value.map(shown).join(', ');
  if (typeof value === 'string' && value.startsWith('12D3Koo')) return shortName(value);
  return value && typeof value === 'object' ? JSON.stringify(value) : String(value ?? '–');
}

/** What a change means for a peer's owner. Founders are always explained: a volunteer that becomes one is asked, too. */
function meaningOf({ setting, after, follow }: Change, { texts }: Words): string | undefined {
  const { consent } = texts.amendments;
  if (setting === 'founders' || setting === 'spares' || setting === 'invitationSignatures')
    return consent[setting];
  if (follow !== 'consent') return undefined;
  if (setting === 'aggregation.weights' && after !== null) return consent.weights;
  return setting.startsWith('privacy.') ? consent.privacy : consent.rule;
}

/** What one amendment changes, and the rounds that this peer loses by it. */
export function AmendmentChanges({
  plan,
  words,
}: {
  readonly plan: AmendmentPlan;
  readonly words: Words;
}): preact.JSX.Element {
  const { back, changes, excluded, newSecret, lost } = plan;
  const { say, number } = words;
  const texts = words.texts.amendments;
  return (
    <ul class="amendment-changes">
      {back !== null && <li>{say(texts.back, { round: number(back) })}</li>}
      {lost && (
        <li>
          {say(lost.from === lost.to ? texts.lostOne : texts.lost, {
            from: number(lost.from),
            to: number(lost.to),
          })}
        </li>
      )}
      {changes.map((change) => (
        <li key={change.setting}>
          <div>{meaningOf(change, words)}</div>
          <bdi dir="ltr">{`${change.setting}: ${shown(change.before)} → ${shown(change.after)}`}</bdi>
        </li>
      ))}
      {excluded.length > 0 && <li>{say(texts.excluded, { peers: shown(excluded) })}</li>}
      {newSecret && <li>{texts.newSecret}</li>}
    </ul>
  );
}

/** What the founders have changed, the newest first. */
export function AmendmentsCard({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { texts, number } = words;
  const { amendments } = heard.picture.run;
  if (!amendments) return null;
  return (
    <article class="amendments">
      <h2>{texts.amendments.title}</h2>
      <dl>
        {amendments.toReversed().map((plan) => (
          <div key={plan.round}>
            <dt>
              {texts.learning.round} {number(plan.round)}
            </dt>
            <dd>
              <AmendmentChanges plan={plan} words={words} />
            </dd>
          </div>
        ))}
      </dl>
    </article>
  );
}
