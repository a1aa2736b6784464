/** The address ends in `#key`, and then `/join/LINK`, `/files`, `/review` or `/run/ID/part`. A form is never part of it. */
import { useCallback, useEffect, useState } from 'preact/hooks';
import type { HomeAnswers, HomeForm, HomeRun } from '../../src/home/requests.ts';
import { Dashboard } from '../app.tsx';
import type { ActionError } from '../connection.ts';
import { Frame, type Language, useAddress, useLanguage } from '../frame.tsx';
import { DialogButton } from '../views/dialog.tsx';
import { kept } from '../words.ts';
import { ChooseFiles } from './choose-files.tsx';
import { CreateCard, JoinCard } from './choose-run.tsx';
import { ProblemNote } from './controls.tsx';
import { Review } from './review.tsx';
import { RunCard } from './run-card.tsx';
import { addressOf, request, SessionContext, useSession, useWork } from './session.ts';
import { homeTexts } from './texts/all.ts';
import { en } from './texts/en.ts';
import './home.css';

const refreshMs = 1_000;

function Quit({ onQuit }: { onQuit(): void }): preact.JSX.Element {
  const { accessKey, texts, words } = useSession();
  const { isBusy, error, perform } = useWork();
  return (
    <DialogButton title={texts.quit.title} close={words.texts.do.cancel}>
      {() => (
        <>
          <p>{texts.quit.how}</p>
          <ProblemNote problem={error} />
          <button
            type="button"
            class="primary"
            aria-disabled={isBusy}
            onClick={() => perform(() => request(accessKey, 'quit', {}).then(onQuit))}
          >
            {isBusy ? texts.states.stopping : texts.quit.yes}
          </button>
        </>
      )}
    </DialogButton>
  );
}

function Screens({
  runs,
  language,
  onQuit,
}: {
  readonly runs: readonly HomeRun[];
  readonly language: Language;
  onQuit(): void;
}): preact.JSX.Element {
  const { accessKey, texts, refresh } = useSession();
  const [, screen, name = '', part = ''] = useAddress();
  const [draft, keep] = useState<HomeAnswers['form'] | undefined>(() =>
    kept(() => JSON.parse(sessionStorage.getItem('draft') ?? '')),
  );
  // A reload keeps the form.
  useEffect(() => kept(() => sessionStorage.setItem('draft', JSON.stringify(draft) ?? '')), [draft]);
  const run = runs.find(({ id }) => screen === 'run' && encodeURIComponent(id) === name);
  const go = (...parts: readonly string[]): void => location.assign(addressOf(accessKey, ...parts));
  function begin(given: HomeAnswers['form']): void {
    keep(given);
    go('files');
  }
  async function end(id?: string): Promise<void> {
    await refresh();
    go(...(id ? ['run', id] : []));
    keep(undefined);
  }
  useEffect(() => {
    if (screen !== 'run') document.title = 'Murmuration';
  }, [screen]);

  const card = run && <RunCard run={run} isOpen onForm={begin} />;
  if (run?.hasDashboard)
    return (
      <Dashboard key={run.id} accessKey={accessKey} run={run.id} part={part} language={language}>
        {card}
      </Dashboard>
    );
  const edit = (change: Partial<HomeForm>): void =>
    keep((last) => last && { ...last, form: { ...last.form, ...change } });
  const Step = screen === 'files' ? ChooseFiles : screen === 'review' ? Review : undefined;
  const step = draft && Step && <Step {...draft} edit={edit} go={go} end={end} />;
  return (
    <Frame title={run?.name} language={language} buttons={!step && <Quit onQuit={onQuit} />}>
      <main>
        {card ?? step ?? (
          <>
            {runs.length > 0 && <h2 class="screen">{texts.runs.title}</h2>}
            {runs.map((one) => (
              <RunCard key={one.id} run={one} onForm={begin} />
            ))}
            <p>{runs.length > 0 ? texts.runs.how : texts.welcome}</p>
            <div class="columns">
              <JoinCard key={name} link={screen === 'join' ? name : ''} onForm={begin} />
              <CreateCard onForm={begin} />
            </div>
          </>
        )}
      </main>
    </Frame>
  );
}

export function Home(): preact.JSX.Element {
  const language = useLanguage(true);
  const [accessKey = ''] = useAddress();
  const [{ runs, problem }, change] = useState<{
    readonly runs?: readonly HomeRun[];
    readonly problem?: 'noKey' | 'lost';
  }>({});
  const [quitKey, noteQuit] = useState<string>();
  const hasQuit = quitKey === accessKey;
  const refresh = useCallback(
    (): Promise<void> =>
      request(accessKey, 'runs', {}).then(
        (runs) => change({ runs }),
        ({ code }: ActionError) =>
          change((last) => ({ ...last, problem: code === 'invalid_api_key' ? 'noKey' : 'lost' })),
      ),
    [accessKey],
  );
  useEffect(() => {
    if (hasQuit) return undefined;
    void refresh();
    const timer = setInterval(() => document.hidden || refresh(), refreshMs);
    return () => clearInterval(timer);
  }, [refresh, hasQuit]);
  const { words } = language;
  const texts = homeTexts[words.language] ?? en;
  const notice = hasQuit ? texts.quit.done : problem && texts[problem];
  return (
    <SessionContext.Provider value={{ accessKey, words, texts, refresh }}>
      {notice && (
        <Frame language={language}>
          <main>
            <p class="finding notice" role="alert">
              {notice}
            </p>
          </main>
        </Frame>
      )}
      {/* A lost request must not discard the form. */}
      <div hidden={Boolean(notice)}>
        {runs && !hasQuit && <Screens runs={runs} language={language} onQuit={() => noteQuit(accessKey)} />}
      </div>
    </SessionContext.Provider>
  );
}
