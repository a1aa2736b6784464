/** Status, content type, keys and types of what running servers respond. */
import { valueLines } from './value-lines.ts';

const typeOf = (leaf: unknown): string =>
  leaf === null ? 'null' : Array.isArray(leaf) ? 'Array' : typeof leaf;
const headOf = (label: string, { status, headers }: Response): string =>
  `${label} responds ${status} ${headers.get('content-type')?.split(';')[0]}`;
const eventsIn = (text: string): unknown[] =>
  [...text.matchAll(/^data: (\{.*)\n/gm)].map(([, data]) => JSON.parse(data as string));
const withKey = (key: string): RequestInit => ({
  headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
});

async function responseLines(label: string, response: Response): Promise<string[]> {
  const head = headOf(label, response);
  const text = await response.text();
  const bodies = head.endsWith('/json')
    ? [JSON.parse(text)]
    : head.endsWith('/event-stream')
      ? eventsIn(text)
      : [];
  return [head, ...new Set(bodies.flatMap((body) => valueLines(`${label} response $`, body, typeOf)))];
}

export async function apiResponses({ origin }: URL, key: string): Promise<string[]> {
  const models = (await (await fetch(`${origin}/v1/models`, withKey(key))).json()) as {
    data: { id: string }[];
  };
  const sampling = { max_tokens: 2, temperature: 0 };
  const streamed = { stream: true, stream_options: { include_usage: true } };
  const chat = { ...sampling, messages: [{ role: 'user', content: 'what follows 1 ?' }] };
  const completion = { ...sampling, prompt: '2 follows' };
  const post = (body: object): RequestInit => ({
    ...withKey(key),
    method: 'POST',
    body: JSON.stringify(body),
  });
  const lines: string[] = [];
  for (const [path, note, init] of [
    ['/v1/models', '', withKey(key)],
    ['/v1/models', ' without a key', {}],
    ['/v1/models/NAME', '', withKey(key)],
    ['/v1/models/other', '', withKey(key)],
    ['/v1/chat/completions', '', post(chat)],
    ['/v1/chat/completions', ' streamed', post({ ...chat, ...streamed })],
    ['/v1/chat/completions', ' without messages', post({})],
    ['/v1/completions', '', post(completion)],
    ['/v1/completions', ' streamed', post({ ...completion, ...streamed })],
  ] satisfies [string, string, RequestInit][]) {
    const response = await fetch(origin + path.replace('NAME', models.data[0]?.id ?? ''), init);
    lines.push(...(await responseLines(`${(init as RequestInit).method ?? 'GET'} ${path}${note}`, response)));
  }
  return lines;
}

/** The events of `/updates` have the exported type `Update`. The first one lists the actions below `/do/`. */
export async function dashboardResponses({ origin, hash }: URL): Promise<string[]> {
  const init = withKey(hash.slice(1));
  const updates = await fetch(`${origin}/updates`, init);
  let text = '';
  for await (const piece of updates.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece;
    if (eventsIn(text).length > 0) break;
  }
  const [{ picture }] = eventsIn(text) as [{ picture: { does: string[] } }];
  return [
    headOf('GET /updates', updates),
    ...picture.does.map((action) => `GET /updates offers ${action}`),
    ...(await responseLines('GET /', await fetch(origin))),
    ...(await responseLines('GET /metrics', await fetch(`${origin}/metrics`, init))),
    ...(await responseLines('GET /metrics without a key', await fetch(`${origin}/metrics`))),
  ];
}
