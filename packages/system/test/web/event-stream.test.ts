import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, get, type ServerResponse } from 'node:http';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { createEventStream } from '../../src/web/index.ts';

test('a stream ends for a client that reads nothing', async (t) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = server.address();
  assert.ok(typeof address === 'object');
  const asked = get({ port: address?.port, agent: false });
  asked.on('error', () => undefined).on('response', (response) => response.on('error', () => undefined));
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
  const stream = createEventStream(response);
  const mebibyte = 'x'.repeat(1 << 20);
  let sent = 0;
  for (; sent < 200 && !response.destroyed; sent++) {
    stream.send(mebibyte);
    await setImmediate();
  }
  assert.ok(response.destroyed, `still open after ${sent} MiB`);
  stream.send('nobody hears this');
  asked.destroy();
});
