import assert from 'node:assert/strict';
import { createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { minute } from '@murmuration/base';
import { dial } from '../../src/connections/dial.ts';
import { startPeer, startRogue, until } from '../peers.ts';

/** A program that takes connections and says nothing. */
async function startMute(t: TestContext): Promise<{ address: string; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined).resume()));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const bound = server.address();
  assert.ok(bound && typeof bound === 'object');
  return { address: `/ip4/127.0.0.1/tcp/${bound.port}`, sockets };
}

test('dial tells a program that is there, but does not speak with us, from silence', async (t) => {
  const { node } = await startRogue(t, 1, []);
  const { address, sockets } = await startMute(t);
  const { signal } = new AbortController();
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const dialled = dial(node, { to: multiaddr(address), kind: 'given', timeoutMs: 500, signal });
  await until('the node has begun its handshake', () => sockets.some(({ bytesRead }) => bytesRead > 0));
  t.mock.timers.tick(500);
  t.mock.timers.reset();
  assert.deepEqual(await dialled, { outcome: 'no-handshake' });
});

test('dial knows the own address of a node', async (t) => {
  const { node, peer } = await startRogue(t, 1, []);
  const [to] = node.getMultiaddrs();
  assert.ok(to);
  const { signal } = new AbortController();
  const dialled = await dial(node, { to, kind: 'given', timeoutMs: minute, signal });
  assert.deepEqual(dialled, { outcome: 'failed', peer });
});

test('a node that is stopped during a dial does not say that nobody answered', async (t) => {
  const { address, sockets } = await startMute(t);
  const { network, dials } = await startPeer(t, 2, {
    bootstrap: [address],
    limits: { dialTimeoutMs: minute },
  });
  await until('it dials', () => sockets.length > 0);
  await network.stop();
  await new Promise(setImmediate);
  assert.deepEqual(dials, []);
});
