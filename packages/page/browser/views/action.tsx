import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { ActionError } from '../connection.ts';
import { CommandHint, Said } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';

/** What must be said before something is done. */
interface Question {
  readonly text?: string;
  readonly yes: string;
  /** What the action is told then. */
  readonly asked?: object;
}

type Answer = Readonly<Record<string, string>>;

interface ActionProps extends ViewProps {
  /** As the server knows it. */
  readonly name: string;
  readonly title: string;
  /** Absent in a dialog, which has a heading of its own. */
  readonly how?: string;
  /** The same in a terminal. */
  readonly command: string;
  readonly asked?: object;
  /** What is said while it is done, where that takes a while. */
  readonly busy?: string;
  readonly children?: ComponentChildren;
  /** Absent where nothing needs to be asked, before or after the server has answered. */
  questionOf?(answer?: Answer): Question | undefined;
  done?(answer: Answer): ComponentChildren;
  /** Hears the answer, too. */
  onDone?(answer: Answer): void;
  /** What is wrong with what was asked for, in the page's language; absent where only the server knows. */
  problemOf?(error: ActionError): string | undefined;
}

/** Something that the peer's owner can do here, and the command that does the same. */
export function Action(props: ActionProps): preact.JSX.Element {
  const { words, connection, name, title, how, command, asked = {}, children, questionOf, busy } = props;
  const { done, onDone, problemOf } = props;
  const { texts, say } = words;
  const [open, ask] = useState<{ readonly question: Question; readonly about: string }>();
  const [isBusy, note] = useState(false);
  const [answer, tell] = useState<ComponentChildren>();
  const button = useRef<HTMLButtonElement>(null);
  // Whoever writes another folder is asked about that one.
  const about = JSON.stringify(asked);
  const question = open?.about === about ? open.question : undefined;

  /** Returns whether there is something to ask. */
  function hasToAsk(answered?: Answer): boolean {
    const next = questionOf?.(answered);
    ask(next && { question: next, about });
    return next !== undefined;
  }

  async function act(): Promise<void> {
    if (isBusy || (!question && hasToAsk())) return;
    note(true);
    tell(undefined);
    try {
      const answered = await connection.act(name, { ...asked, ...question?.asked });
      if (hasToAsk(answered)) return;
      onDone?.(answered);
      tell(done?.(answered));
    } catch (error) {
      ask(undefined);
      tell(
        <p class="finding bad" role="alert">
          <Said
            text={
              problemOf?.(error as ActionError) ?? say(texts.do.failed, { message: (error as Error).message })
            }
          />
        </p>,
      );
    } finally {
      note(false);
    }
  }

  function cancel(): void {
    ask(undefined);
    button.current?.focus();
  }

  return (
    <article>
      {how && <h2>{title}</h2>}
      {how && <p>{how}</p>}
      {children}
      <div aria-live="polite">{question?.text && <p>{question.text}</p>}</div>
      {/* A button that is disabled would lose the keyboard's focus. */}
      <button
        type="button"
        ref={button}
        aria-disabled={isBusy}
        class={question ? 'danger' : ''}
        onClick={() => void act()}
      >
        {question?.yes ?? title}
      </button>{' '}
      {question && (
        <button type="button" onClick={cancel}>
          {texts.do.cancel}
        </button>
      )}
      <CommandHint text={command} words={words} />
      <div aria-live="polite">
        {isBusy && busy && (
          <p>
            {busy}
            <progress aria-label={busy} />
          </p>
        )}
        {answer}
      </div>
    </article>
  );
}
