import { useRef, useState } from 'preact/hooks';
import { Choice, Field, Path, ProblemNote, ScreenTitle, submitting } from './controls.tsx';
import { useAnswer, useSession } from './session.ts';
import { DhtChoice, type StepProps } from './step.tsx';

function FolderBrowser({
  chosen,
  toggle,
}: {
  readonly chosen: readonly string[];
  toggle(path: string): void;
}): preact.JSX.Element {
  const {
    texts,
    words: { say, number },
  } = useSession();
  const [wanted, want] = useState({ path: '', filter: '' });
  const [typed, type] = useState<string>();
  const { answer: folder, error } = useAnswer('folder', wanted);
  const list = useRef<HTMLUListElement>(null);
  function open(path: string): void {
    want({ path, filter: '' });
    type(undefined);
    // The button that had the focus disappears.
    list.current?.focus({ preventScroll: true });
    list.current?.scrollTo(0, 0);
  }
  return (
    <article>
      <form class="row" onSubmit={submitting(() => open(typed ?? wanted.path))}>
        <Field label={texts.files.folder} value={typed ?? folder?.path} onInput={type} />
        <button type="submit">{texts.files.open}</button>
        <button type="button" disabled={!folder?.parent} onClick={() => open(folder?.parent ?? '')}>
          {texts.files.up}
        </button>
      </form>
      <ProblemNote problem={error} />
      {folder && (
        <>
          <div class="row">
            {folder.places.map((path) => (
              <button key={path} type="button" class="plain" onClick={() => open(path)}>
                <Path path={path} />
              </button>
            ))}
          </div>
          {(wanted.filter || folder.count > folder.entries.length) && (
            <Field
              label={texts.files.filter}
              value={wanted.filter}
              onInput={(filter) => want({ path: folder.path, filter })}
            />
          )}
          <ul class="entries" ref={list} tabIndex={-1}>
            <li>
              <Choice isOn={chosen.includes(folder.path)} onChange={() => toggle(folder.path)}>
                <strong>{texts.files.whole}</strong>
              </Choice>
            </li>
            {folder.entries.map(({ name, path, isFolder }) => (
              <li key={path}>
                {isFolder ? (
                  <div class="option">
                    <input
                      type="checkbox"
                      aria-label={name}
                      checked={chosen.includes(path)}
                      onChange={() => toggle(path)}
                    />
                    <button type="button" class="plain" onClick={() => open(path)}>
                      <Path path={`${name}/`} />
                    </button>
                  </div>
                ) : (
                  <Choice isOn={chosen.includes(path)} onChange={() => toggle(path)}>
                    <Path path={name} />
                  </Choice>
                )}
              </li>
            ))}
          </ul>
          {folder.count > folder.entries.length && (
            <p class="quiet">
              {say(texts.files.more, { part: number(folder.entries.length), whole: number(folder.count) })}
            </p>
          )}
        </>
      )}
    </article>
  );
}

export function ChooseFiles({ form, contactsDht, edit, go, end }: StepProps): preact.JSX.Element {
  const {
    texts: { files },
    words,
  } = useSession();
  const { data, link, model, nickname, rendezvous = true } = form;
  const toggle = (path: string): void =>
    edit({ data: data.includes(path) ? data.filter((one) => one !== path) : [...data, path] });
  return (
    <>
      <ScreenTitle>{files.title}</ScreenTitle>
      <p>{form.run && link ? files.known : files.how}</p>
      <div class="columns">
        <FolderBrowser chosen={data} toggle={toggle} />
        <article>
          <h3>{files.chosen}</h3>
          {data.length === 0 && <p class="quiet">{files.nothing}</p>}
          {data.map((path) => (
            <Choice key={path} isOn onChange={() => toggle(path)}>
              <Path path={path} />
            </Choice>
          ))}
          <hr />
          <Field
            label={files.nickname}
            value={nickname}
            maxLength={32}
            onInput={(nickname) => edit({ nickname })}
          />
          {(link || model) && <p class="quiet">{link ? files.visits : files.downloads}</p>}
          {contactsDht && <DhtChoice isOn={rendezvous} edit={edit} />}
        </article>
      </div>
      <div class="row steps">
        <button type="button" onClick={() => void end(form.run)}>
          {words.texts.do.cancel}
        </button>
        <button type="button" class="primary" disabled={data.length === 0} onClick={() => go('review')}>
          {files.next}
        </button>
      </div>
    </>
  );
}
