import type { HomeFields, HomeRun } from '../../src/home/requests.ts';
import { absenceInWords } from '../absence.ts';
import { AmendmentChanges } from '../overview/amendments-card.tsx';
import { DialogButton } from '../views/dialog.tsx';
import { type FormOpener, JoinCard } from './choose-run.tsx';
import { ActivityBar, Choice, English, ProblemNote } from './controls.tsx';
import { addressOf, request, useAnswer, useSession, useWork } from './session.ts';

function Consent({
  run,
  accept,
}: {
  readonly run: string;
  accept(successor: string): void;
}): preact.JSX.Element {
  const { texts, words } = useSession();
  const { answer, error } = useAnswer('amendment', { run });
  if (!answer) return <ProblemNote problem={error} />;
  return (
    <div class="finding notice" role="alert">
      <p>{texts.amendment.consent}</p>
      <AmendmentChanges plan={answer.plan} words={words} />
      <p>
        <English text={answer.note} />
      </p>
      <button type="button" class="primary" onClick={() => accept(answer.successor)}>
        {texts.amendment.accept}
      </button>
    </div>
  );
}

/** More would push the dashboard off the screen. */
const unfoldedMax = 3;

/** A run's state and controls: in the list, or with `isOpen` above its dashboard. */
export function RunCard({
  run,
  isOpen,
  onForm,
}: FormOpener & { readonly run: HomeRun; readonly isOpen?: boolean }): preact.JSX.Element {
  const { accessKey, texts, words, refresh } = useSession();
  const { isBusy, error, perform } = useWork();
  const { id, name, state, round, activity, needs, restarts } = run;
  const isStopped = (state === 'stopped' && !restarts?.isDue) || state === 'unfinished';
  const absence =
    run.absence && ['running', 'ready'].includes(state)
      ? absenceInWords(run.absence, false, words)
      : undefined;
  const special = restarts?.isDue ? texts.restarts.due : absence?.title;
  const restartNote = restarts && (restarts.isDue ? 'soon' : isStopped ? 'givenUp' : 'done');
  const act = <Name extends keyof HomeFields>(action: Name, fields: HomeFields[Name]): void =>
    perform(() => request(accessKey, action, fields).finally(refresh));
  const openForm = (): void => perform(() => request(accessKey, 'form', { run: id }).then(onForm));
  const toggle =
    state === 'unfinished' ? openForm : (): void => act(isStopped ? 'start' : 'stop', { run: id });
  const notices = run.notices.map((text) => (
    <p key={text} class="finding notice">
      <English text={text} />
    </p>
  ));
  return (
    <section class="run" aria-label={`${name} (${id})`}>
      <div class="row">
        <a href={isOpen ? addressOf(accessKey) : addressOf(accessKey, 'run', id)}>
          <bdi>{isOpen ? texts.runs.title : name}</bdi>
        </a>
        <span class={`badge ${needs || special ? 'notice' : isStopped ? '' : 'good'}`} role="status">
          {special || texts.states[state]}
        </span>
        <span class="quiet rest">
          {!isOpen && (
            <>
              <bdi>{id}</bdi> · {words.texts.learning.round} {words.number(round)}
            </>
          )}
        </span>
        {run.hasDashboard && (
          <Choice isOn={run.startsAtLogin} onChange={(isOn) => act('login', { run: id, isOn })}>
            {texts.runs.login}
          </Choice>
        )}
        <button type="button" aria-disabled={isBusy} onClick={openForm}>
          {texts.runs.change}
        </button>
        {isStopped && (
          <DialogButton title={texts.runs.delete} close={words.texts.do.cancel}>
            {() => (
              <>
                <p>{words.say(texts.runs.deleteHow, { name })}</p>
                <ProblemNote problem={error} />
                <button type="button" class="danger" onClick={() => act('delete', { run: id })}>
                  {texts.runs.deleteYes}
                </button>
              </>
            )}
          </DialogButton>
        )}
        <button
          type="button"
          class={isStopped ? 'primary' : undefined}
          aria-disabled={isBusy}
          onClick={toggle}
        >
          {isStopped ? texts.runs.start : texts.runs.stop}
        </button>
      </div>
      {activity && <ActivityBar {...activity} />}
      {absence && !isOpen && <p class="quiet">{absence.detail}</p>}
      <ProblemNote problem={error ?? (restarts?.isDue ? undefined : run.problem)} />
      {restartNote && (
        <p class="finding notice">
          {words.say(texts.restarts[restartNote], { count: restarts.count, max: restarts.max })}
        </p>
      )}
      {needs === 'consent' && (
        <Consent run={id} accept={(successor) => act('accept', { run: id, successor })} />
      )}
      {needs === 'link' && (
        <p class="finding notice" role="alert">
          {texts.amendment.link}
        </p>
      )}
      {needs === 'link' && isOpen && <JoinCard onForm={onForm} />}
      {notices.slice(0, unfoldedMax)}
      {notices.length > unfoldedMax && (
        <details>
          <summary>+{words.number(notices.length - unfoldedMax)}</summary>
          {notices.slice(unfoldedMax)}
        </details>
      )}
    </section>
  );
}
