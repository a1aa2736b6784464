import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import type { PeerId } from '@murmuration/base';
import { createNetwork } from '@murmuration/network';
import { loopback, runId, seedOf, startPeer, startRogue, until } from '../peers.ts';

test('createNetwork keeps places for members when strangers have taken all others', async (t) => {
  const members = new Set<PeerId>();
  const hub = await createNetwork(
    {
      runId,
      seed: seedOf(1),
      listen: [loopback],
      bootstrap: [],
      mdns: false,
      limits: { connectionsMax: 2, memberPlaces: 2 },
    },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      onMessage: () => 'accept',
      isMember: (peer) => members.has(peer),
    },
  );
  t.after(() => hub.stop());
  const bootstrap = hub.addresses();
  const start = (number: number) => startPeer(t, number, { bootstrap, limits: { redialLongestMs: 500 } });
  await start(2);
  await start(3);
  await until('both strangers are connected', () => hub.connected().length === 2);
  const late = await start(4);
  const hasPlace = (): boolean => hub.connected().includes(late.network.peer);
  await until('the third stranger is refused and dials again', () => late.dials.length >= 2 || hasPlace());
  assert.ok(!hasPlace(), 'a third stranger found a place');
  const member = await startPeer(t, 5, {});
  members.add(member.network.peer);
  await member.network.stop();
  const back = await start(5);
  await until('the member has a place', () => hub.connected().includes(back.network.peer));
});

const skip = process.platform !== 'linux' && 'needs several loopback addresses';

test('a peer connects while a crowd from other hosts is in its handshakes', { skip }, async (t) => {
  const { network } = await startPeer(t, 1);
  const { node } = await startRogue(t, 2, []);
  const crowd = Array.from({ length: 200 }, (_, at) =>
    connect({ host: '127.0.0.1', port: network.port, localAddress: `127.0.1.${at + 1}` }).on(
      'error',
      () => undefined,
    ),
  );
  t.after(() => crowd.map((socket) => socket.destroy()));
  await Promise.allSettled(crowd.map((socket) => once(socket, 'connect')));
  await node.dial(multiaddr(network.addresses()[0]), { signal: t.signal });
  await until('it is connected', () => network.connected().length === 1);
});
