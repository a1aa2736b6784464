import assert from 'node:assert/strict';
import { get } from 'node:http';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { createRoutes, createWebServer, Refusal, sendEvents } from '../../src/web/index.ts';

async function serve(t, produce) {
  const routes = createRoutes().get('/', (exchange) =>
    sendEvents(exchange, (send) => produce(send, exchange.env.signal)),
  );
  const server = await createWebServer({ name: 'test', host: '127.0.0.1', port: 0, routes });
  t.after(() => server.close());
  return server.url;
}

test('a stream ends for a client that reads nothing', async (t) => {
  const ended = Promise.withResolvers();
  const url = await serve(t, async (send, signal) => {
    let sent = 0;
    for (; sent < 200 && !signal.aborted; sent++) {
      send('x'.repeat(1 << 20));
      await setImmediate();
    }
    send('nobody hears this');
    ended.resolve(sent);
  });
  const asked = get(url, { agent: false });
  asked.on('error', () => undefined).on('response', (response) => response.on('error', () => undefined));
  const sent = await ended.promise;
  assert.ok(sent < 200, `still open after ${sent} MiB`);
  asked.destroy();
});

test('a refusal has its status before the first event, and is an event after it', async (t) => {
  const refusal = new Refusal('busy', { status: 429 });
  const early = await fetch(await serve(t, () => Promise.reject(refusal)));
  assert.deepEqual([early.status, await early.text()], [429, JSON.stringify(refusal)]);
  const late = await fetch(
    await serve(t, async (send) => {
      send(1);
      throw refusal;
    }),
  );
  assert.deepEqual(
    [late.status, await late.text()],
    [200, `data: 1\n\ndata: ${JSON.stringify(refusal)}\n\n`],
  );
});
