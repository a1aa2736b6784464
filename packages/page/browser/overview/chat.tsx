import { useEffect, useRef, useState } from 'preact/hooks';
import type { ChatModel } from '../connection.ts';
import { Failure } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { type Answer, chatModels, isPending } from './use-chat.ts';

interface ReplyProps extends Pick<ViewProps, 'words'> {
  readonly model: ChatModel;
  readonly answer: Answer;
  readonly isPersonal: boolean;
}

export function Reply({ model, answer, isPersonal, words }: ReplyProps): preact.JSX.Element {
  const { texts, say, number, share } = words;
  const { text, round, state, problem, progress } = answer;
  const { activities, models } = texts.comparison;
  const shared = round === undefined ? texts.chat.newest : say(texts.chat.after, { round: number(round) });
  const pending = {
    waiting: '…',
    writing: progress === undefined ? texts.chat.loading : `${activities.personal} ${share(progress)}`,
    done: problem ? '' : texts.chat.empty,
    stopped: '–',
  }[state];
  return (
    <div class={`reply ${model}`} aria-busy={isPending(answer)}>
      <h3>{model === 'base' ? texts.chat.base : isPersonal ? models.personal : shared}</h3>
      <p class={text ? 'written' : 'quiet'} dir="auto">
        {text || pending}
      </p>
      {problem && <Failure message={problem} words={words} />}
    </div>
  );
}

/** The newest model's answers beside those of the model before training. */
export function Chat({ heard, words, chat }: ViewProps): preact.JSX.Element {
  const { texts } = words;
  const { isChat } = heard.picture.run.model;
  const { status } = heard.picture;
  const { turns, isBusy } = chat;
  const [message, type] = useState('');
  const log = useRef<HTMLDivElement>(null);
  const input = useRef<HTMLTextAreaElement>(null);
  // The newest turn stays at its beginning, so that a long answer does not push the other one out of sight.
  useEffect(() => {
    const newest = log.current?.querySelector<HTMLElement>('.turn:last-child');
    log.current?.scrollTo({ top: newest?.offsetTop ?? 0 });
    if (isBusy) input.current?.scrollIntoView({ block: 'nearest' });
  }, [turns, isBusy]);

  function send(): void {
    if (isBusy || message.trim() === '') return;
    void chat.send(isChat ? message.trim() : message);
    type('');
  }

  return (
    <article class="chat">
      <div class="title">
        <h2>{isChat ? texts.chat.title : texts.chat.completionTitle}</h2>
        {status?.heldOut && !isBusy && (
          <button type="button" class="switch" aria-pressed={chat.isPersonal} onClick={chat.switchModel}>
            {texts.comparison.models.personal}
          </button>
        )}
        {turns.length > 0 && !isBusy && (
          <button
            type="button"
            class="plain"
            onClick={() => {
              chat.clear();
              input.current?.focus();
            }}
          >
            {texts.chat.clear}
          </button>
        )}
      </div>
      {chat.isPersonal && (status?.privacy || status?.secure) && (
        <p class="quiet">{texts.comparison.unprotected}</p>
      )}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the conversation */}
      <div class="turns" role="log" aria-label={texts.chat.title} ref={log} tabIndex={0}>
        {turns.length === 0 && <p class="quiet">{isChat ? texts.chat.how : texts.chat.completionHow}</p>}
        {turns.map((turn, index) => (
          <div key={index} class="turn">
            <p class="message written" dir="auto">
              {turn.message}
            </p>
            {chatModels.map((model) => (
              <Reply
                key={model}
                model={model}
                answer={turn[model]}
                isPersonal={chat.isPersonal}
                words={words}
              />
            ))}
          </div>
        ))}
      </div>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (isBusy) chat.stop();
          else send();
        }}
      >
        <textarea
          ref={input}
          rows={1}
          dir="auto"
          aria-label={texts.chat.message}
          placeholder={texts.chat.message}
          value={message}
          onInput={(event) => type(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
            event.preventDefault();
            send();
          }}
        />
        <button type="submit" class="primary">
          {isBusy ? texts.chat.stop : texts.chat.send}
        </button>
      </form>
    </article>
  );
}
