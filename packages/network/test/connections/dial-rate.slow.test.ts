import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { cidOf, minute, second } from '@murmuration/base';
import { stopClock } from '../../../../test/clock.ts';
import { bounded, loopback, roundTrip, startPeer, startRogue, until } from '../peers.ts';

const burst = 4;
const limits = { redialFirstMs: 2, redialLongestMs: 20, dialTimeoutMs: minute };
const secretOf = (byte: number) => new Uint8Array(32).fill(byte);
const nobody = () => false;

/** TCP connections that this process attempts. */
function countSockets(t: TestContext) {
  const sockets = { count: 0 };
  const note = () => sockets.count++;
  subscribe('net.client.socket', note);
  t.after(() => unsubscribe('net.client.socket', note));
  return sockets;
}

const host = async (t: TestContext, init = {}, admits?: () => boolean) =>
  (await startPeer(t, 1, init, admits)).network.addresses()[0];

async function program(t: TestContext, serve?: (socket: Socket) => void) {
  const server = createServer((socket) => serve?.(socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `/ip4/127.0.0.1/tcp/${server.address().port}`;
  if (serve) t.after(() => server.close());
  else server.close();
  return address;
}

async function hangingUp(t: TestContext) {
  const { node } = await startRogue(t, 1, []);
  node.addEventListener('peer:identify', ({ detail }) => detail.connection.abort(new Error('go away')));
  return String(node.getMultiaddrs()[0]);
}

const refusals = [
  ['an exclusion or an allowlist', (t) => host(t, {}, nobody), 'no-handshake'],
  ['an exclusion on a WebSocket', (t) => host(t, { listen: [`${loopback}/ws`] }, nobody), 'no-handshake'],
  [
    'an exclusion in a closed run',
    (t) => host(t, { secret: secretOf(1) }, nobody),
    'no-handshake',
    { secret: secretOf(1) },
  ],
  ['a full host', (t) => host(t, { limits: { connectionsMax: 0 } }), 'no-handshake'],
  [
    'a replaced secret',
    (t) => host(t, { secret: secretOf(1) }),
    undefined,
    { secret: secretOf(2), limits: { ...limits, dialTimeoutMs: 200 } },
  ],
  [
    'a missing secret',
    (t) => host(t, { secret: secretOf(1) }),
    undefined,
    { limits: { ...limits, dialTimeoutMs: 200 } },
  ],
  ['a closed port', (t) => program(t), 'refused'],
  ['a web server', (t) => program(t, (socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))],
  ['a peer that hangs up after the handshake', hangingUp],
] as const;

for (const [name, start, outcome, init] of refusals)
  test(`dials have a floor at ${name}`, bounded, async (t) => {
    const bootstrap = [await start(t)];
    const clock = stopClock(t);
    const sockets = countSockets(t);
    const { dials } = await startPeer(t, 2, { bootstrap, listen: [], limits, ...init });
    for (const expected of [burst, burst + 1]) {
      await until('it dials', () => sockets.count >= expected);
      const before = dials.length;
      await until('it keeps trying', () => dials.length > before + 3);
      assert.equal(sockets.count, expected);
      clock.advance(second);
    }
    if (outcome) assert.deepEqual(new Set(dials.map((dial) => dial.outcome)), new Set([outcome]));
  });

test('a peer of another run is dialled once', bounded, async (t) => {
  const other = await startPeer(t, 1, { runId: cidOf(Uint8Array.of(9), 'dag-cbor') });
  const sockets = countSockets(t);
  const peer = await startPeer(t, 2, { bootstrap: other.network.addresses(), listen: [], limits });
  await until('it knows', () => peer.dials.at(-1)?.outcome === 'other-run');
  await assert.rejects(roundTrip(peer, other));
  assert.equal(sockets.count, 1);
});

for (const [name, start, perMinute] of [
  ['refuses us', (t) => host(t, {}, nobody), 8],
  ['is down', program, 60],
] as const)
  test(
    `a loop without pauses opens ${perMinute} sockets a minute to a peer that ${name}`,
    bounded,
    async (t) => {
      const address = multiaddr(await start(t));
      const { node } = await startRogue(t, 2, []);
      const clock = stopClock(t);
      const sockets = countSockets(t);
      for (let ms = -minute / 2; ms < minute; ms += 500) {
        if (ms === 0) sockets.count = 0;
        await node.dial(address).catch(() => undefined);
        await until('it is closed', () => node.getConnections().length === 0);
        clock.advance(500);
      }
      assert.equal(sockets.count, perMinute);
    },
  );

test('a peer that knows of its exclusion dials once a minute, until it is readmitted', bounded, async (t) => {
  let isExcluded = true;
  const bootstrap = [await host(t, {}, () => !isExcluded)];
  const clock = stopClock(t);
  const sockets = countSockets(t);
  const { network, dials } = await startPeer(t, 2, { bootstrap, listen: [], limits, isExcluded: () => true });
  await until('it is refused', () => dials.length > 0);
  clock.advance(minute - 1);
  const before = dials.length;
  await until('it keeps trying', () => dials.length > before + 3);
  assert.deepEqual([sockets.count, network.surroundings().isolation], [1, 'excluded']);
  isExcluded = false;
  clock.advance(1);
  await until('it is back', () => network.connected().length === 1);
});

test('a connection that has lasted is dialled again without a pause', bounded, async (t) => {
  const { node } = await startRogue(t, 1, []);
  const clock = stopClock(t);
  const { dials } = await startPeer(t, 2, {
    bootstrap: node.getMultiaddrs().map(String),
    listen: [],
    limits: { ...limits, redialFirstMs: 60 * minute, redialLongestMs: 60 * minute },
  });
  for (let count = 1; count < 2 * burst; count++) {
    await until('it is connected', () => dials.length === count && node.getConnections().length > 0);
    clock.advance(minute);
    for (const connection of node.getConnections()) connection.abort(new Error('a restart'));
  }
});
