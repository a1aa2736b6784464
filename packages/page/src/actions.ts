/** What people can do from the page. Each action gets what the page has asked for, as JSON, and answers with JSON. */
import type { Route } from '@murmuration/web';
import { createEventStream, Refusal, readJson, sendJson } from '@murmuration/web';

export interface Actions {
  /** By its name: `invite`. Rejects with an error whose message people can read. */
  readonly does: Readonly<Record<string, (asked: Readonly<Record<string, unknown>>) => Promise<object>>>;
  /** Lets the newest model continue a text. */
  write?(
    prompt: string,
    options: { readonly signal: AbortSignal; onText(text: string): void },
  ): Promise<void>;
}

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

async function fieldsOf(request: Parameters<typeof readJson>[0]): Promise<Readonly<Record<string, unknown>>> {
  const fields = await readJson(request);
  if (isFields(fields)) return fields;
  throw new Refusal('The request body must be a JSON object.', { status: 400, code: 'bad_json' });
}

/** An action that fails tells the person who asked, who owns this machine. */
const toldTo = (error: unknown): Refusal =>
  error instanceof Refusal
    ? error
    : new Refusal(error instanceof Error ? error.message : String(error), { status: 409 }, { cause: error });

/** `onDone`: something may have changed. */
export function actionRoutes({ does, write }: Actions, onDone: () => void): readonly Route[] {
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
  ];
}
