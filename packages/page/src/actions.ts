/** What people can do from the page. Each action gets what the page has asked for, as JSON, and answers with JSON. */
import type { ModelComparison, PersonalProgress } from '@murmuration/run';
import {
  createRoutes,
  type Exchange,
  invalidValue,
  Refusal,
  type Routes,
  readBytes,
  readJson,
  sendEvents,
} from '@murmuration/system/web';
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

async function fieldsOf(exchange: Exchange): Promise<Readonly<Record<string, unknown>>> {
  const fields = await readJson(exchange);
  if (isFields(fields)) return fields;
  throw new Refusal('The request body must be a JSON object.', { status: 400, code: 'bad_json' });
}

const isMessage = (value: unknown): value is ChatMessage =>
  isFields(value) &&
  ['system', 'user', 'assistant'].includes(value.role as string) &&
  typeof value.content === 'string';

function chatRequestOf({ messages, model = 'newest' }: Readonly<Record<string, unknown>>): ChatRequest {
  if (model !== 'newest' && model !== 'base' && model !== 'personal')
    throw invalidValue('model', 'expected "newest", "base" or "personal".');
  if (!Array.isArray(messages) || !messages.every(isMessage))
    throw invalidValue(
      'messages',
      'expected a list such as [{"role": "user", "content": "…"}], with the roles system, user and assistant.',
    );
  if (messages.at(-1)?.role !== 'user')
    throw invalidValue('messages', 'the last message must have the role user.');
  return { messages: messages.map(({ role, content }) => ({ role, content })), model };
}

/** An action that fails tells the person who asked, who owns this machine. */
function tell(error: unknown): never {
  throw error instanceof Refusal
    ? error
    : new Refusal(error instanceof Error ? error.message : String(error), { status: 409 }, { cause: error });
}

/** `onDone`: something may have changed. */
export const actionRoutes = ({ does, chat, transcribe }: Actions, onDone: () => void): Routes =>
  createRoutes()
    .post('/do/:name', async (exchange) => {
      const name = exchange.req.param('name');
      if (!Object.hasOwn(does, name))
        throw new Refusal(
          `Unknown action ${JSON.stringify(name)}. Use one of: ${Object.keys(does).join(', ')}.`,
          {
            status: 404,
            code: 'unknown_action',
          },
        );
      const act = does[name] as Actions['does'][string];
      const done = await act(await fieldsOf(exchange)).catch(tell);
      onDone();
      return exchange.json(done);
    })
    .post('/chat', async (exchange) => {
      const asked = chatRequestOf(await fieldsOf(exchange));
      if (!chat) throw new Refusal('Cannot chat: this requires a language model.', { status: 400 });
      return sendEvents(exchange, (onPiece) =>
        chat(asked, { signal: exchange.env.signal, onPiece }).catch(tell),
      );
    })
    .post('/transcribe/:model', async (exchange) => {
      if (!transcribe) throw new Refusal('Cannot transcribe: this requires a speech model.', { status: 400 });
      const audio = await readBytes(
        exchange,
        recordingBytesMax,
        'Choose a shorter recording, or use `murmur predict`.',
      );
      const asked = { audio, isBase: exchange.req.param('model') === 'base' };
      return sendEvents(exchange, (onPiece) =>
        transcribe(asked, { signal: exchange.env.signal, onPiece }).catch(tell),
      );
    });
