import { useRef, useState } from 'preact/hooks';
import type { ChatMessage, ChatPiece } from '../../src/actions.ts';
import type { ChatModel, Connection } from '../connection.ts';

export interface Answer {
  readonly text: string;
  /** Of the model that answers; known with its first token. */
  readonly round?: number;
  /** Of the personal model's fine-tuning, before its first answer. */
  readonly progress?: number | undefined;
  readonly state: 'waiting' | 'writing' | 'done' | 'stopped';
  readonly problem?: string;
}

export const isPending = (answer?: Answer): boolean =>
  answer?.state === 'waiting' || answer?.state === 'writing';

export const waiting: Answer = { text: '', state: 'waiting' };

/** Shows an answer as its pieces arrive. */
export async function follow(
  pieces: AsyncIterable<ChatPiece>,
  signal: AbortSignal,
  show: (answer: Answer) => void,
): Promise<void> {
  let answer = waiting;
  function note(news: Partial<Answer>): void {
    answer = { ...answer, ...news };
    show(answer);
  }
  note({ state: 'writing' });
  try {
    for await (const { text, round, progress } of pieces)
      note(progress === undefined ? { text: answer.text + text, round, progress } : { progress });
  } catch (error) {
    if (!signal.aborted) note({ problem: (error as Error).message });
  }
  note({ state: signal.aborted ? 'stopped' : 'done' });
}

/** A message, and what each model answered. */
export type Turn = { readonly message: string } & Readonly<Record<ChatModel, Answer>>;

export interface ChatState {
  readonly turns: readonly Turn[];
  readonly isBusy: boolean;
  /** Whether the personal model answers in place of the newest one. */
  readonly isPersonal: boolean;
  /** Starts a new conversation with the other one. */
  switchModel(): void;
  send(message: string): Promise<void>;
  stop(): void;
  clear(): void;
}

/** One after the other: both share the CPU with training. */
export const chatModels: readonly ChatModel[] = ['newest', 'base'];

/** Each model continues its own conversation, without the messages that it did not answer. */
const historyOf = (turns: readonly Turn[], model: ChatModel): readonly ChatMessage[] =>
  turns
    .filter((turn) => turn[model].text !== '')
    .flatMap((turn) => [
      { role: 'user', content: turn.message },
      { role: 'assistant', content: turn[model].text },
    ]);

/** A conversation with the newest model and with the base model. */
export function useChat(connection: Connection): ChatState {
  const [turns, change] = useState<readonly Turn[]>([]);
  const [isPersonal, choose] = useState(false);
  const running = useRef<AbortController>(null);

  function ask(model: ChatModel, message: string, signal: AbortSignal): Promise<void> {
    const messages = [...historyOf(turns, model), { role: 'user', content: message } as const];
    const asked = isPersonal && model === 'newest' ? 'personal' : model;
    return follow(connection.chat(asked, messages, signal), signal, (answer) =>
      change((all) => all.map((turn) => (turn === all.at(-1) ? { ...turn, [model]: answer } : turn))),
    );
  }

  return {
    turns,
    isBusy: chatModels.some((model) => isPending(turns.at(-1)?.[model])),
    isPersonal,
    switchModel() {
      choose(!isPersonal);
      change([]);
    },
    async send(message) {
      const controller = new AbortController();
      running.current = controller;
      change([...turns, { message, newest: waiting, base: waiting }]);
      for (const model of chatModels) await ask(model, message, controller.signal);
    },
    stop: () => running.current?.abort(),
    clear: () => change([]),
  };
}
