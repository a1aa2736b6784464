/** A conversation with a model that may still be training. */
import { badOption, RunError } from '../errors.ts';
import type { NewestModel, ReadyModel } from '../use/newest-model.ts';
import { temperatureDefault } from '../use/use-model.ts';
import type { AskOptions, Chat, ChatOptions } from './chat.ts';
import { createTalk, type Talk } from './talk.ts';

export { createTalk };

type ChatSettings = Pick<ChatOptions, 'system' | 'temperature'>;

interface History {
  readonly talk: Talk;
  /** All questions so far, by which a model with parts chooses one. */
  asked: string;
}

class ModelChat implements Chat {
  readonly #model: NewestModel;
  readonly #settings: ChatSettings;
  readonly #closing = new AbortController();
  #now: ReadyModel;
  #history: History;
  /** Settles when the answers so far have ended. */
  #answers: Promise<unknown> = Promise.resolve();
  #closed: Promise<void> | undefined;

  constructor(model: NewestModel, now: ReadyModel, settings: ChatSettings) {
    this.#model = model;
    this.#now = now;
    this.#settings = settings;
    this.#history = this.#emptyHistory();
  }

  get model(): Chat['model'] {
    const { round, part } = this.#now;
    return { name: this.#model.name, round, part, hasTemplate: this.#history.talk.hasTurns };
  }

  parts(): readonly string[] {
    this.#closing.signal.throwIfAborted();
    return this.#model.parts?.() ?? [];
  }

  async ask(question: string, options: AskOptions = {}): Promise<string> {
    const history = this.#history;
    if (typeof question !== 'string' || (history.talk.hasTurns && question.trim() === ''))
      throw badOption('Cannot answer: the question is empty or not a string. Pass its text.');
    if (options.part !== undefined && !this.#model.parts)
      throw badOption(`Cannot answer with the part ${options.part}: this chat has no parts. Omit \`part\`.`);
    const signal = either(this.#closing.signal, options.signal);
    const answer = this.#answers.then(() => this.#answer(history, question, { ...options, signal }));
    this.#answers = answer.catch(() => undefined);
    return answer;
  }

  /** Generation does not wait for the reader, so a stream that nobody finishes blocks no later question. */
  async *stream(question: string, options: AskOptions = {}): AsyncIterable<string> {
    const left = new AbortController();
    let answer: Promise<string> | undefined;
    const pieces = new ReadableStream<string>({
      start: (queue) => {
        answer = this.ask(question, {
          ...options,
          signal: either(left.signal, options.signal),
          onEvent(event) {
            options.onEvent?.(event);
            if (event.kind === 'text') queue.enqueue(event.text);
          },
        });
        void answer.catch(() => undefined).then(() => queue.close());
      },
    });
    try {
      for await (const piece of pieces.values({ preventCancel: true })) {
        options.signal?.throwIfAborted();
        yield piece;
      }
      await answer;
    } finally {
      left.abort();
    }
  }

  async #answer(history: History, question: string, options: AskOptions): Promise<string> {
    const { signal, onEvent, temperature = this.#settings.temperature ?? temperatureDefault } = options;
    signal?.throwIfAborted();
    const { talk } = history;
    const [before, isFirst] = [this.#now, history.asked === ''];
    history.asked = `${history.asked}\n${question}`.trim();
    this.#now = await this.#model.newest({ part: options.part, text: history.asked });
    const { writer, tokenizer, part, round } = this.#now;
    if (round !== before.round || part !== before.part || (isFirst && part !== undefined))
      onEvent?.({ kind: 'model', round, part });
    const { prompt, forgotten } = talk.ask(question);
    let answer = '';
    try {
      if (forgotten > 0) onEvent?.({ kind: 'dropped', turns: forgotten });
      const [written] = await writer.write([prompt], {
        ...talk.limits,
        ...(tokenizer.separatesReasoning && {
          onReasoning: (text) => onEvent?.({ kind: 'reasoning', text }),
        }),
        temperature,
        seed: crypto.randomUUID(),
        signal,
        onText(text) {
          answer += text;
          onEvent?.({ kind: 'text', text });
        },
      });
      if (written?.ending === 'length' && talk.hasTurns)
        onEvent?.({ kind: 'cut-off', tokens: written.tokens });
      return answer;
    } finally {
      talk.keep(answer);
    }
  }

  #emptyHistory(): History {
    return { talk: createTalk(this.#now, this.#settings.system), asked: '' };
  }

  reset(): void {
    this.#history = this.#emptyHistory();
  }

  close(): Promise<void> {
    this.#closing.abort(
      new RunError('Cannot answer: the chat is closed. Open another with `openChat`.', { code: 'closed' }),
    );
    this.#closed ??= this.#answers.then(() => this.#model.close());
    return this.#closed;
  }
}

const either = (own: AbortSignal, given: AbortSignal | undefined): AbortSignal =>
  given ? AbortSignal.any([own, given]) : own;

/** The chat owns the model, and closes it. */
export async function createChat(
  model: NewestModel,
  options: ChatSettings & Pick<ChatOptions, 'signal'>,
): Promise<Chat> {
  try {
    const now = await model.newest();
    options.signal?.throwIfAborted();
    return new ModelChat(model, now, options);
  } catch (error) {
    await model.close();
    throw error;
  }
}
