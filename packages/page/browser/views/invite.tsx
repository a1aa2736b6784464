import { useEffect, useState } from 'preact/hooks';
import { asWord, Command, CommandHint, Failure } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { QrCode } from './qr-code.tsx';
import { type Attendance, Terms } from './terms.tsx';

interface Invitation {
  readonly link: string;
  readonly reach: string;
  readonly baseModel?: string;
  readonly online: Attendance;
}

/** The run's link as text and as a QR code. */
export function Invite({ heard, words, connection }: ViewProps): preact.JSX.Element | null {
  const { texts, say } = words;
  const [answer, show] = useState<Invitation | Error>();
  const [isCopied, note] = useState(false);
  useEffect(() => void connection.act<Invitation>('invite', {}).then(show, show), [connection]);
  if (answer === undefined) return null;
  if (answer instanceof Error) return <Failure message={answer.message} words={words} />;
  const { link, reach, baseModel, online } = answer;
  const { status } = heard.picture;
  const copy = (): void => void navigator.clipboard.writeText(link).then(() => note(true));
  return (
    <>
      <p>{texts.do.inviteHow}</p>
      <Terms
        words={words}
        baseModel={baseModel}
        online={online}
        offersAlwaysOn={status?.trusted?.alwaysOn}
        hasEnded={status?.phase === 'ended'}
      />
      {!words.isHome && (
        <p>
          <Command text="murmur join LINK --data FILE --nickname NAME" />
        </p>
      )}
      <code class="link">{link}</code>
      {/* Browsers offer no clipboard to a page that came over a network without encryption. */}
      {isSecureContext && (
        <button type="button" class="primary" onClick={copy}>
          {isCopied ? texts.do.copied : texts.do.copy}
        </button>
      )}
      <QrCode text={link} />
      {Object.hasOwn(texts.do.reach, reach) && (
        <p class="finding notice">
          {say(texts.do.reachHow, { reach: texts.do.reach[reach as keyof typeof texts.do.reach] })}
        </p>
      )}
      <CommandHint text={`murmur link --store ${asWord(heard.picture.store ?? '')}`} words={words} />
    </>
  );
}
