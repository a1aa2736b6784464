/** What the page and its server say to each other. */

import type { LearningCurves, SetCurves } from '@murmuration/run';
import type { ChatMessage, ChatPiece } from '../src/actions.ts';
import type { ShownPicture, Update } from '../src/updates.ts';

/** Why something was not done, for people; `param`: the field that is wrong, where one is. */
export class ActionError extends Error {
  readonly param: string | undefined;
  readonly code: string | undefined;

  constructor(message: string, param?: string, code?: string) {
    super(message);
    this.name = 'ActionError';
    this.param = param;
    this.code = code;
  }
}

/** `base`: the model before round 1. */
export type ChatModel = 'newest' | 'base';

export interface Connection {
  /** Asks for an action; rejects with `ActionError`. */
  act<Answer = Record<string, string>>(name: string, asked: object): Promise<Answer>;
  /** Streams a model's answer; throws `ActionError`. */
  chat(
    model: ChatModel | 'personal',
    messages: readonly ChatMessage[],
    signal: AbortSignal,
  ): AsyncIterable<ChatPiece>;
  /** The same for the transcript of a recording. */
  transcribe(model: ChatModel, recording: Blob, signal: AbortSignal): AsyncIterable<ChatPiece>;
  close(): void;
}

/** What the page has heard so far. */
export interface Heard {
  readonly picture?: ShownPicture;
  readonly curves: LearningCurves;
  /** Absent on a public page. */
  readonly sets?: readonly SetCurves[];
  /** Why there is nothing new: the key is wrong, the server does not answer, or its peer has left the run. */
  readonly problem?: 'noKey' | 'lost' | 'gone';
}

export const nothingHeard: Heard = { curves: { rounds: [], heldOut: [] } };

const later = <Point extends { readonly round: number }>(
  known: readonly Point[],
  more: readonly Point[] = [],
): readonly Point[] => {
  const last = known.at(-1)?.round ?? 0;
  const news = more.filter(({ round }) => round > last);
  // The model before round 1 can be evaluated after later ones, and again when the data change.
  const start = more.find(({ round }) => round === 0);
  if (start) return [start, ...known.filter(({ round }) => round > 0), ...news];
  return news.length === 0 ? known : [...known, ...news];
};

export function hear(heard: Heard, { picture = heard.picture, curves, sets = heard.sets }: Update): Heard {
  const known = (picture?.run.id === heard.picture?.run.id ? heard : nothingHeard).curves;
  return {
    ...(picture && { picture }),
    curves: { rounds: later(known.rounds, curves?.rounds), heldOut: later(known.heldOut, curves?.heldOut) },
    ...(sets && { sets }),
  };
}

/** The events of a stream of server-sent events, as JSON. */
export async function* eventsOf(response: Response): AsyncGenerator<unknown> {
  if (!response.body) return;
  let rest = '';
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const events = `${rest}${part.value}`.split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events)
      if (event.startsWith('data: ') && event !== 'data: [DONE]') yield JSON.parse(event.slice(6));
  }
}

export function errorOf(answer: unknown): ActionError {
  const { message, param, code } = (answer as { error?: Record<string, string | null> }).error ?? {};
  return new ActionError(message ?? JSON.stringify(answer), param ?? undefined, code ?? undefined);
}

const headersOf = (key: string): HeadersInit => ({
  authorization: `Bearer ${key}`,
  'content-type': 'application/json',
});

export async function post(key: string, path: string, body: object, signal?: AbortSignal): Promise<Response> {
  const answer = await fetch(path, {
    method: 'POST',
    headers: headersOf(key),
    body: body instanceof Blob ? body : JSON.stringify(body),
    ...(signal && { signal }),
  });
  if (!answer.ok) throw errorOf(await answer.json());
  return answer;
}

const retryMs = 2_000;
/** A server that says nothing for so long has gone; it speaks every 15 s. */
const silenceMs = 40_000;

/** `run` selects one of the home screen's runs. */
export function connect(
  key: string,
  onHeard: (next: (heard: Heard) => Heard) => void,
  run?: string,
): Connection {
  const query = run === undefined ? '' : `?${new URLSearchParams({ run })}`;
  let isOpen = true;
  let hasLeft = false;
  let hasTold = false;
  let listening = new AbortController();
  /** Its first word takes the place of all that an earlier connection has heard. */
  const tell = (next: (heard: Heard) => Heard): void => {
    if (!isOpen) return;
    const isFirst = !hasTold;
    hasTold = true;
    onHeard((heard) => next(isFirst ? nothingHeard : heard));
  };

  /** Returns whether the server may know the key later. */
  async function listen(): Promise<boolean> {
    listening = new AbortController();
    const { signal } = listening;
    const leave = (): void => listening.abort();
    let silence = setTimeout(leave, silenceMs);
    try {
      const response = await fetch(`/updates${query}`, { headers: headersOf(key), signal });
      if (response.status === 401) return false;
      for await (const update of eventsOf(response)) {
        clearTimeout(silence);
        silence = setTimeout(leave, silenceMs);
        tell((heard) => hear(heard, update as Update));
      }
      return true;
    } finally {
      clearTimeout(silence);
    }
  }

  async function keepListening(): Promise<void> {
    while (isOpen) {
      const isKnown = await listen().catch(() => true);
      tell((heard) => ({ ...heard, problem: isKnown ? (hasLeft ? 'gone' : 'lost') : 'noKey' }));
      if (!isKnown) return;
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }

  async function* piecesOf(path: string, body: object, signal: AbortSignal): AsyncGenerator<ChatPiece> {
    for await (const event of eventsOf(await post(key, `${path}${query}`, body, signal))) {
      if ((event as Partial<ChatPiece>).text === undefined) throw errorOf(event);
      yield event as ChatPiece;
    }
  }

  void keepListening();
  return {
    async act(name, asked) {
      const answer = await post(key, `/do/${name}${query}`, asked);
      hasLeft ||= name === 'leave';
      return answer.json();
    },
    chat: (model, messages, signal) => piecesOf('/chat', { model, messages }, signal),
    transcribe: (model, recording, signal) => piecesOf(`/transcribe/${model}`, recording, signal),
    close() {
      isOpen = false;
      listening.abort();
    },
  };
}
