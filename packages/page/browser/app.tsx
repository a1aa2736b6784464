import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type Connection, connect, type Heard, nothingHeard } from './connection.ts';
import { Overview } from './overview/overview.tsx';
import { useChat } from './overview/use-chat.ts';
import type { Texts } from './texts/en.ts';
import type { ViewProps } from './view-props.ts';
import { DialogButton } from './views/dialog.tsx';
import { DoView } from './views/do-view.tsx';
import { Invite } from './views/invite.tsx';
import { LearningView } from './views/learning-view.tsx';
import { MineView } from './views/mine-view.tsx';
import { PeersView } from './views/peers-view.tsx';
import { SaveModel } from './views/save-model.tsx';
import { isolated, keepLanguage, languages, preferredLanguage, wantedLanguages, wordsOf } from './words.ts';

type Part = keyof Texts['parts'];

const views: Readonly<Record<Part, (props: ViewProps) => preact.JSX.Element>> = {
  now: Overview,
  learning: LearningView,
  peers: PeersView,
  mine: MineView,
  do: DoView,
};
/** What a public page has. */
const publicParts: readonly Part[] = ['now', 'learning', 'peers'];

/** The address ends in `#key` or `#key/part`. */
const readAddress = (): { readonly key: string; readonly part: Part } => {
  const [key = '', part = ''] = location.hash.slice(1).split('/');
  return { key, part: Object.hasOwn(views, part) ? (part as Part) : 'now' };
};

function useAddress(): ReturnType<typeof readAddress> {
  const [address, change] = useState(readAddress);
  useEffect(() => {
    const follow = (): void => change(readAddress());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return address;
}

/** Inviting and saving are one click away on every tab. */
function Shortcuts(props: ViewProps): preact.JSX.Element {
  const { does, exports = [] } = props.heard.picture;
  const { invite, export: save, close } = props.words.texts.do;
  return (
    <>
      {does.includes('invite') && (
        <DialogButton title={invite} close={close} isPrimary>
          {(openings) => <Invite key={openings} {...props} />}
        </DialogButton>
      )}
      {exports.length > 0 && (
        <DialogButton title={save} close={close}>
          {() => <SaveModel {...props} />}
        </DialogButton>
      )}
    </>
  );
}

export function App(): preact.JSX.Element {
  const [language, choose] = useState(() => preferredLanguage(wantedLanguages()));
  const words = useMemo(() => wordsOf(language), [language]);
  const { texts } = words;
  const chooseLanguage = (tag: string): void => {
    keepLanguage(tag);
    choose(tag);
  };
  const { key, part } = useAddress();
  const [heard, hearMore] = useState<Heard>(nothingHeard);
  const open = useRef<Connection | undefined>(undefined);
  const connection = useMemo(() => {
    open.current?.close();
    open.current = connect(key, hearMore);
    return open.current;
  }, [key]);
  const chat = useChat(connection);
  const { picture, problem } = heard;
  const props = picture && { heard: { ...heard, picture }, words, connection, chat };
  const name = picture?.run.name.replace(/\p{Cc}/gu, ' ');
  useEffect(() => {
    document.documentElement.lang = language;
    document.documentElement.dir = texts.direction;
  }, [language, texts]);
  useEffect(() => {
    if (picture && name) document.title = `${picture.round} · ${isolated(name)}`;
  }, [picture, name]);
  const parts = (Object.keys(views) as Part[]).filter((one) => picture?.store || publicParts.includes(one));
  const View = views[parts.includes(part) ? part : 'now'];
  return (
    <>
      <header>
        <img src="/icon.svg" alt="" width="32" height="32" />
        <h1>
          <bdi>{name ?? 'Murmuration'}</bdi>
        </h1>
        {props && <Shortcuts {...props} />}
        <label>
          <span class="hidden">Language</span>
          <select value={language} onChange={(event) => chooseLanguage(event.currentTarget.value)}>
            {Object.entries(languages).map(([tag, { name }]) => (
              <option key={tag} value={tag} lang={tag}>
                {name}
              </option>
            ))}
          </select>
        </label>
      </header>
      {picture && (
        <nav>
          {parts.map((one) => (
            <a key={one} href={`#${key}/${one}`} aria-current={one === part ? 'page' : undefined}>
              {texts.parts[one]}
            </a>
          ))}
        </nav>
      )}
      <main>
        {problem && (
          <p class={`finding ${problem === 'gone' ? 'notice' : 'bad'}`} role="alert">
            {texts[problem]}
          </p>
        )}
        {props && (
          <div class={problem ? 'old' : undefined}>
            <View {...props} />
          </div>
        )}
      </main>
      {texts.note && <footer>{texts.note}</footer>}
    </>
  );
}
