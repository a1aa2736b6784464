import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { cidOf } from '@murmuration/base';
import { createPeer, type Peer } from '@murmuration/peer';
import { bounded } from '../../../test/bounded.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-bootstrap-'));
after(() => rmSync(folder, { recursive: true, force: true }));

test('createPeer goes on to dial the link’s addresses after a restart, though nobody has answered yet', {
  timeout: bounded.timeout,
}, async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const data = join(folder, 'text.txt');
  writeFileSync(data, 'some text\n');
  const config = {
    directory: join(folder, 'peer'),
    data: [data],
    listen: ['/ip4/127.0.0.1/tcp/0'],
    mdns: false,
  };
  const joining = await createPeer({
    runId: cidOf(Uint8Array.of(1)),
    config: { ...config, bootstrap: [`/ip4/127.0.0.1/tcp/${port}`] },
  });
  await once(server, 'connection');
  await joining.stop();
  const again = await createPeer({ config });
  t.after(() => again.stop());
  const [socket] = await once(server, 'connection');
  assert.ok(socket);
});

test('createPeer listens on the port of the last time, or on another one where that is taken', {
  timeout: bounded.timeout,
}, async (t) => {
  const data = join(folder, 'more.txt');
  writeFileSync(data, 'some text\n');
  const config = {
    directory: join(folder, 'port'),
    data: [data],
    listen: ['/ip4/127.0.0.1/tcp/0'],
    mdns: false,
  };
  const portOf = (peer: Peer): number => Number(/\/tcp\/(\d+)\//.exec(peer.addresses()[0] ?? '')?.[1]);
  const first = await createPeer({ runId: cidOf(Uint8Array.of(2)), config });
  const port = portOf(first);
  await first.stop();
  const second = await createPeer({ config });
  assert.equal(portOf(second), port);
  await second.stop();
  const other = createServer().listen(port, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  const third = await createPeer({ config });
  t.after(() => third.stop());
  assert.ok(portOf(third) > 0 && portOf(third) !== port);
});
