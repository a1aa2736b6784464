/** `murmur page` on a free port, whose workers start from the bundle, and requests as its browser sends them. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import type { ChatPiece, ShownPicture } from '@murmuration/page';
import { exitOf, startMurmur } from '../murmur-process.ts';

export interface Reply {
  readonly status: number;
  readonly body: Readonly<Record<string, string>> & { readonly error?: Readonly<Record<string, string>> };
}

export interface DashboardClient {
  post(path: string, body: unknown, signal?: AbortSignal): Promise<Response>;
  ask(path: string, body: unknown): Promise<Reply>;
  /** The whole answer. */
  chat(model: string, messages: readonly object[]): Promise<ChatPiece>;
  picture(): Promise<ShownPicture>;
}

const eventsIn = <Event>(text: string): Event[] =>
  [...text.matchAll(/^data: (\{.*)\n/gm)].map(([, data]) => JSON.parse(data as string));

export async function openDashboard(t: TestContext, store: string): Promise<DashboardClient> {
  const page = startMurmur(['page', '--store', store, '--listen', '127.0.0.1:0', '--no-open']);
  const exit = exitOf(page);
  t.after(() => {
    page.kill();
    return exit;
  });
  const [address] = await Promise.race([
    once(page.stdout, 'data'),
    exit.then(({ stderr }) => assert.fail(stderr)),
  ]);
  const { origin, hash } = new URL(`${address}`);
  const headers = { authorization: `Bearer ${hash.slice(1)}` };
  const post: DashboardClient['post'] = (path, body, signal = t.signal) =>
    fetch(origin + path, { method: 'POST', headers, body: JSON.stringify(body), signal });
  return {
    post,
    async ask(path, body) {
      const response = await post(path, body);
      return { status: response.status, body: (await response.json()) as Reply['body'] };
    },
    async chat(model, messages) {
      const text = await (await post('/chat', { model, messages })).text();
      const pieces = eventsIn<ChatPiece>(text);
      if (!pieces[0] || !text.endsWith('data: [DONE]\n\n')) throw new Error(`incomplete answer: ${text}`);
      return { text: pieces.map((piece) => piece.text).join(''), round: pieces[0].round };
    },
    async picture() {
      const { body } = await fetch(`${origin}/updates`, { headers });
      let text = '';
      for await (const piece of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += piece;
        const [update] = eventsIn<{ readonly picture: ShownPicture }>(text);
        if (update) return update.picture;
      }
      throw new Error(`no update: ${text}`);
    },
  };
}
