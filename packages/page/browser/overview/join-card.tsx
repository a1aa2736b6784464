import { useRef, useState } from 'preact/hooks';
import { asWord, Said } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';

type JoinProps = ViewProps & { readonly profile: NonNullable<ViewProps['heard']['picture']['profile']> };

interface CopyableProps extends Pick<ViewProps, 'words'> {
  readonly text: string;
  readonly label: string;
}

function Copyable({ text, label, words }: CopyableProps): preact.JSX.Element {
  const [copied, note] = useState<string>();
  const code = useRef<HTMLElement>(null);
  // Public dashboards are often served over plain HTTP, which has no `navigator.clipboard`.
  function copy(): void {
    if (code.current) getSelection()?.selectAllChildren(code.current);
    if (document.execCommand('copy')) note(text);
  }
  return (
    <>
      <code class="link" ref={code}>
        {text}
      </code>
      <button type="button" class="primary" onClick={copy}>
        {copied === text ? words.texts.do.copied : label}
      </button>
    </>
  );
}

function Steps({ heard, words, profile: { quotes, privacy } }: JoinProps): preact.JSX.Element {
  const texts = words.texts.join;
  const { run, join } = heard.picture;
  const link = join?.link;
  const guarantee =
    privacy &&
    Object.entries(privacy)
      .map((entry) => entry.join('='))
      .join();
  const choice = guarantee ? ` --privacy ${asWord(guarantee)}` : quotes ? ' --no-memorize' : '';
  const command = `murmur join ${link ?? 'LINK'} --data PATH${choice}`;
  return (
    <>
      {!link && (
        <p>
          <strong>
            {run.isClosed && texts.closed} {texts.askForLink}
          </strong>
        </p>
      )}
      {run.unit === 'tokens' && (
        <>
          <ol>
            <li>{texts.unpack}</li>
            <li>
              {texts.paste}
              {link && <Copyable text={link} label={texts.copyLink} words={words} />}
            </li>
            <li>{texts.review}</li>
          </ol>
          <h3 class="in-terminal">{texts.inTerminal}</h3>
        </>
      )}
      <p>
        <Said text={texts.how} />
      </p>
      {link ? (
        <Copyable text={command} label={texts.copy} words={words} />
      ) : (
        <code class="link">{command}</code>
      )}
    </>
  );
}

/** How a viewer of a public dashboard volunteers, and what that discloses. */
export function JoinCard(props: ViewProps): preact.JSX.Element | null {
  const { profile, findings, run } = props.heard.picture;
  const texts = props.words.texts.join;
  if (!profile) return null;
  if (findings.some(({ kind }) => kind === 'ended')) return <p class="remark">{texts.ended}</p>;
  const { hasSites, privacy, quotes } = profile;
  return (
    <article class="join">
      <div>
        <h2>{texts.title}</h2>
        {hasSites ? <p>{texts.sites}</p> : <Steps {...props} profile={profile} />}
      </div>
      <div>
        <h2>{texts.shared}</h2>
        <p>{hasSites ? texts.seenAsSums : run.hasPools ? texts.seen : texts.seenByPeers}</p>
        {!hasSites && (
          <p>
            <Said text={texts.reveals} />
          </p>
        )}
        {privacy && <p>{props.words.say(texts.required, { epsilon: privacy.epsilon })}</p>}
        {quotes && (
          <p class="finding notice">
            <Said text={texts.quotes} />
          </p>
        )}
      </div>
    </article>
  );
}
