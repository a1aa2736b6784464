import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { connect, type Heard, nothingHeard } from './connection.ts';
import { Frame, type Language, useAddress, useLanguage } from './frame.tsx';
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
import { isolated } from './words.ts';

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

interface DashboardProps {
  readonly accessKey: string;
  readonly part: string;
  readonly language: Language;
  /** On the home screen: the run's id, and its controls. */
  readonly run?: string;
  readonly children?: ComponentChildren;
}

export function Dashboard({
  accessKey,
  part: named,
  language,
  run,
  children,
}: DashboardProps): preact.JSX.Element {
  const { words } = language;
  const { texts } = words;
  const [heard, hearMore] = useState<Heard>(nothingHeard);
  const connection = useMemo(() => connect(accessKey, hearMore, run), [accessKey, run]);
  useEffect(() => connection.close, [connection]);
  const chat = useChat(connection);
  const { picture, problem } = heard;
  const props = picture && { heard: { ...heard, picture }, words, connection, chat };
  const name = picture?.run.name.replace(/\p{Cc}/gu, ' ');
  useEffect(() => {
    if (picture && name) document.title = `${picture.round} · ${isolated(name)}`;
  }, [picture, name]);
  const parts = (Object.keys(views) as Part[]).filter((one) => picture?.store || publicParts.includes(one));
  const part = parts.find((one) => one === named) ?? 'now';
  const View = views[part];
  const base = run === undefined ? accessKey : `${accessKey}/run/${encodeURIComponent(run)}`;
  return (
    <Frame title={name} language={language} buttons={props && <Shortcuts {...props} />}>
      {children}
      {picture && (
        <nav>
          {parts.map((one) => (
            <a key={one} href={`#${base}/${one}`} aria-current={one === part ? 'page' : undefined}>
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
    </Frame>
  );
}

/** The address ends in `#key` or `#key/part`. */
export function App(): preact.JSX.Element {
  const [key = '', part = ''] = useAddress();
  return <Dashboard accessKey={key} part={part} language={useLanguage(false)} />;
}
