import type { StartReview } from '@murmuration/run';
import { useEffect, useState } from 'preact/hooks';
import { ActionError } from '../connection.ts';
import { Facts } from '../facts.tsx';
import { Terms } from '../views/terms.tsx';
import { ActivityBar, Choice, English, Path, ProblemNote, ScreenTitle } from './controls.tsx';
import { type Drafts, Questions } from './questions.tsx';
import { Clips, SpeechTerms } from './reviewed-clips.tsx';
import { FileList, Findings, Passages, shortened } from './reviewed-files.tsx';
import { request, useSession, useWork } from './session.ts';
import { DhtChoice, type StepProps } from './step.tsx';
import { useReview } from './use-review.ts';

function Choices({
  form,
  edit,
  review,
}: StepProps & { readonly review: StartReview | undefined }): preact.JSX.Element {
  const {
    texts: { choices },
    words: { say, number },
  } = useSession();
  const { requiresPrivacy = false, privacy, obstacle } = review ?? {};
  const chosen = requiresPrivacy ? 'privacy' : form.choice;
  return (
    <article>
      <fieldset>
        <legend>
          <h3>{choices.title}</h3>
        </legend>
        {(['style', 'facts', 'privacy'] as const).map((choice) => (
          <Choice
            key={choice}
            group="choice"
            isOn={choice === chosen}
            isDisabled={requiresPrivacy && choice !== chosen}
            detail={choices[choice].how}
            onChange={() => edit({ choice })}
          >
            <strong>{choices[choice].title}</strong>
          </Choice>
        ))}
      </fieldset>
      {chosen === 'privacy' && privacy && (
        <p class="finding notice">
          {requiresPrivacy && choices.required}{' '}
          {say(choices.guarantee, { epsilon: number(privacy.epsilon), unit: privacy.unit })}
        </p>
      )}
      {chosen === 'privacy' && review?.isTooSmallForPrivacy && (
        <p class="finding bad">{say(choices.few, { count: number(review.documents) })}</p>
      )}
      {chosen === 'facts' && obstacle && (
        <p class="finding notice">
          {choices.obstacle} <English text={obstacle} />
        </p>
      )}
    </article>
  );
}

function Costs({
  estimate,
  hasModel,
  downloadBytes,
  machineBytes,
  device: { gpu, isMeasured },
}: StartReview): preact.JSX.Element {
  const {
    texts: { costs, of },
    words: { say, bytes, duration },
  } = useSession();
  const rough = (value: number): string => bytes(Number(value.toPrecision(2)));
  const minutes = Math.ceil((estimate?.seconds ?? 0) / 60);
  return (
    <article class="costs">
      <h3>{costs.title}</h3>
      <Facts
        list={[
          [costs.download, hasModel ? costs.downloaded : rough(downloadBytes)],
          [costs.device, gpu && !isMeasured ? say(costs.untried, { gpu }) : (gpu ?? costs.cpu)],
          [costs.time, estimate ? duration(60 * minutes) : '–'],
          [
            costs.memory,
            estimate ? say(of, { part: rough(estimate.memoryBytes), whole: rough(machineBytes) }) : '–',
          ],
        ]}
      />
      <p class="quiet">{costs.how}</p>
      {estimate && estimate.memoryBytes > machineBytes && <p class="finding bad">{costs.tight}</p>}
    </article>
  );
}

export function Review(props: StepProps): preact.JSX.Element {
  const { accessKey, texts, words } = useSession();
  const { form, edit, go, end } = props;
  const { review, questions, id, activity, error } = useReview(form);
  const followed = id && review?.exclude;
  useEffect(() => {
    if (followed) edit({ exclude: followed });
  }, [followed, edit]);
  const starting = useWork();
  const [drafts, onDrafts] = useState<Drafts>({});
  const unapplied = questions?.tables.find(({ path }) => drafts[path]);
  const start = async (): Promise<unknown> =>
    id && !unapplied && !followed && end((await request(accessKey, 'confirm', { review: id })).run);
  // Files that are skipped until the owner answers are no fault.
  const lacksText = error instanceof ActionError && error.code === 'text';
  const waitsForAnswer = lacksText && questions?.tables.some(({ question }) => question);
  const problem = waitsForAnswer ? undefined : (error ?? starting.error);
  const asks = questions && !review?.isSpeech && (
    <Questions {...props} questions={questions} drafts={drafts} onDrafts={onDrafts} />
  );
  return (
    <>
      <ScreenTitle>
        {texts.review.title}
        {review && (
          <>
            {' '}
            · <bdi>{review.name}</bdi>
          </>
        )}
      </ScreenTitle>
      <p>{form.run ? texts.review.changes : texts.review.how}</p>
      {review?.hasEnded && <p class="finding notice">{words.texts.terms.ended}</p>}
      {!review && error && form.choice !== 'style' && <Choices {...props} review={review} />}
      {(review || asks) && (
        <div class="columns">
          <div>
            {asks}
            {review &&
              (review.isSpeech ? [Clips] : [FileList, Findings, Passages]).map((Part, at) => (
                <Part key={at} {...props} review={review} />
              ))}
          </div>
          {review && (
            <div>
              {review.isSpeech ? <SpeechTerms /> : <Choices {...props} review={review} />}
              <article>
                <h3>{texts.together.title}</h3>
                <Terms
                  words={words}
                  baseModel={review.baseModel}
                  online={review.trusted ? 'turns' : 'quorum'}
                  offersAlwaysOn={review.trusted?.alwaysOn}
                />
                {review.trusted?.alwaysOn && (
                  <Choice
                    isOn={form.alwaysOn ?? false}
                    detail={texts.together.staysOnHow}
                    onChange={(alwaysOn) => edit({ alwaysOn })}
                  >
                    {texts.together.staysOn}
                  </Choice>
                )}
              </article>
              <article>
                <h3>{texts.audience.title}</h3>
                <p class={review.audience === 'closed' ? undefined : 'finding notice'}>
                  {texts.audience[review.audience]}
                </p>
                <p class="quiet">{review.isSpeech ? texts.speech.sent : texts.audience.sent}</p>
                <DhtChoice
                  isOn={id ? review.contactsDht : (form.rendezvous ?? review.contactsDht)}
                  edit={edit}
                />
              </article>
              <Costs {...review} />
              {/* Last, so that no control moves under the pointer when they change. */}
              {review.warnings?.map((text) => (
                <p key={text} class="finding notice">
                  <English text={text} />
                </p>
              ))}
            </div>
          )}
        </div>
      )}
      <div class="row steps">
        <ProblemNote problem={problem} />
        {unapplied && (
          <p class="finding notice" role="status">
            {texts.questions.unapplied} <Path path={shortened(unapplied.path, form.data)} />
          </p>
        )}
        {activity && <ActivityBar {...activity} />}
        <button type="button" onClick={() => void end(form.run)}>
          {words.texts.do.cancel}
        </button>
        <button type="button" onClick={() => go('files')}>
          {texts.review.back}
        </button>
        {problem && (
          <button type="button" onClick={() => starting.perform(async () => edit({}))}>
            {texts.review.retry}
          </button>
        )}
        <button
          type="button"
          class="primary"
          aria-disabled={!id || Boolean(unapplied) || starting.isBusy}
          onClick={() => starting.perform(start)}
        >
          {texts.review.start}
        </button>
      </div>
    </>
  );
}
