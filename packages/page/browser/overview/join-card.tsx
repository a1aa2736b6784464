import { useState } from 'preact/hooks';
import { Said } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';

/** How a viewer of a public dashboard volunteers, and what that discloses. */
export function JoinCard({ heard, words: { texts } }: ViewProps): preact.JSX.Element | null {
  const [isCopied, note] = useState(false);
  const { join } = heard.picture;
  if (!join) return null;
  const command = `murmur join ${join.link ?? 'LINK'} --data PATH${join.quotes ? ' --no-memorize' : ''}`;
  const copy = (): void => void navigator.clipboard.writeText(command).then(() => note(true));
  return (
    <article class="join">
      <div>
        <h2>{texts.join.title}</h2>
        <p>
          <Said text={texts.join.how} /> {!join.link && texts.join.askForLink}
        </p>
        <code class="link">{command}</code>
        {join.link && isSecureContext && (
          <button type="button" class="primary" onClick={copy}>
            {isCopied ? texts.do.copied : texts.join.copy}
          </button>
        )}
      </div>
      <div>
        <h2>{texts.join.shared}</h2>
        <p>{texts.join.seen}</p>
        <p>
          <Said text={texts.join.reveals} />
        </p>
        {join.quotes && (
          <p class="finding notice">
            <Said text={texts.join.quotes} />
          </p>
        )}
      </div>
    </article>
  );
}
