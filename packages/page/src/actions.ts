/** What people can do from the page. Each action gets what the page has asked for, as JSON, and answers with JSON. */
import type { ModelComparison, PersonalProgress } from '@murmuration/run';
import type { Route } from '@murmuration/system/web';
import { createEventStream, Refusal, readBytes, readJson, sendJson } from '@murmuration/system/web';
import { recordingBytesMax } from './defaults.ts';

export interface ChatMessage {
  readonly role: 'system' | 'user' | 'assistant';
  readonly content: string;
}

export interface ChatRequest {
  /** The last one is the user's. */
  readonly messages: readonly ChatMessage[];
  /** `base` is the run's model before the first round. `personal` is fine-tuned on first use. */
  readonly model: 'newest' | 'base' | 'personal';
}

/** A part of an answer, and the certified round of the model that generated it. */
export interface ChatPiece {
  readonly text: string;
  readonly round: number;
  /** While the personal model is being fine-tuned, in pieces without text: the share that is done. */
  readonly progress?: number;
}

/** The answer of the action `compare`: empty until it is started, and then one of these. */
export interface ComparisonState {
  readonly progress?: Exclude<PersonalProgress, { kind: 'reading' }>;
  readonly result?: ModelComparison;
  readonly problem?: string;
}

export type ExportFormat = 'transformers' | 'gguf' | 'ollama' | 'adapter';

export interface ExportChoice {
  readonly format: ExportFormat;
  /** The default destination. */
  readonly path: string;
}

export interface Actions {
  /** By its name: `invite`. Rejects with an error whose message people can read. */
  readonly does: Readonly<Record<string, (asked: Readonly<Record<string, unknown>>) => Promise<object>>>;
  /** Lets the newest model continue a text. */
  write?(
    prompt: string,
    options: { readonly signal: AbortSignal; onText(text: string): void },
  ): Promise<void>;
  /** Streams an answer in at least one piece. */
  chat?(
    request: ChatRequest,
    options: { readonly signal: AbortSignal; onPiece(piece: ChatPiece): void },
  ): Promise<void>;
  /** Streams the transcript of a recording in at least one piece. */
  transcribe?(
    request: { readonly audio: Uint8Array; readonly isBase: boolean },
    options: { readonly signal: AbortSignal; onPiece(piece: ChatPiece): void },
  ): Promise<void>;
  /** The formats that the action `export` supports for this run; absent until known. Called for each update. */
  exports?(): readonly ExportChoice[] | undefined;
}

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

async function fieldsOf(request: Parameters<typeof readJson>[0]): Promise<Readonly<Record<string, unknown>>> {
  const fields = await readJson(request);
  if (isFields(fields)) return fields;
  throw new Refusal('The request body must be a JSON object.', { status: 400, code: 'bad_json' });
}

const isMessage = (value: unknown): value is ChatMessage =>
  isFields(value) &&
  ['system', 'user', 'assistant'].includes(value.role as string) &&
  typeof value.content === 'string';

function chatRequestOf({ messages, model = 'newest' }: Readonly<Record<string, unknown>>): ChatRequest {
  const invalid = (param: string, problem: string): Refusal =>
    new Refusal(`${param}: ${problem}`, { status: 400, code: 'invalid_value', param });
  if (model !== 'newest' && model !== 'base' && model !== 'personal')
    throw invalid('model', 'expected "newest", "base" or "personal".');
  if (!Array.isArray(messages) || !messages.every(isMessage))
    throw invalid(
      'messages',
      'expected a list such as [{"role": "user", "content": "…"}], with the roles system, user and assistant.',
    );
  if (messages.at(-1)?.role !== 'user')
    throw invalid('messages', 'the last message must have the role user.');
  return { messages: messages.map(({ role, content }) => ({ role, content })), model };
}

/** An action that fails tells the person who asked, who owns this machine. */
const toldTo = (error: unknown): Refusal =>
  error instanceof Refusal
    ? error
    : new Refusal(error instanceof Error ? error.message : String(error), { status: 409 }, { cause: error });

/** `onDone`: something may have changed. */
export function actionRoutes(
  { does, write, chat, transcribe }: Actions,
  onDone: () => void,
): readonly Route[] {
  return [
    {
      method: 'POST',
      path: '/do/',
      async handle({ request, response, rest }) {
        if (!Object.hasOwn(does, rest))
          throw new Refusal(
            `Unknown action ${JSON.stringify(rest)}. Use one of: ${Object.keys(does).join(', ')}.`,
            {
              status: 404,
              code: 'unknown_action',
            },
          );
        const act = does[rest] as Actions['does'][string];
        const done = await act(await fieldsOf(request)).catch((error: unknown) => {
          throw toldTo(error);
        });
        onDone();
        sendJson(response, 200, done);
      },
    },
    {
      method: 'POST',
      path: '/write',
      async handle({ request, response, signal }) {
        const { prompt } = await fieldsOf(request);
        if (!write || typeof prompt !== 'string')
          throw new Refusal(
            'Cannot generate text: this requires a language model and the request body {"prompt": "…"}.',
            { status: 400 },
          );
        const stream = createEventStream(response);
        await write(prompt, { signal, onText: (text) => stream.send({ text }) }).catch((error: unknown) => {
          throw toldTo(error);
        });
        stream.finish();
      },
    },
    {
      method: 'POST',
      path: '/chat',
      async handle({ request, response, signal }) {
        const asked = chatRequestOf(await fieldsOf(request));
        if (!chat) throw new Refusal('Cannot chat: this requires a language model.', { status: 400 });
        const stream = createEventStream(response);
        await chat(asked, { signal, onPiece: stream.send }).catch((error: unknown) => {
          throw toldTo(error);
        });
        stream.finish();
      },
    },
    {
      method: 'POST',
      path: '/transcribe/',
      async handle({ request, response, rest, signal }) {
        if (!transcribe)
          throw new Refusal('Cannot transcribe: this requires a speech model.', { status: 400 });
        const audio = await readBytes(
          request,
          recordingBytesMax,
          'Choose a shorter recording, or use `murmur predict`.',
        );
        const stream = createEventStream(response);
        await transcribe({ audio, isBase: rest === 'base' }, { signal, onPiece: stream.send }).catch(
          (error: unknown) => {
            throw toldTo(error);
          },
        );
        stream.finish();
      },
    },
  ];
}
