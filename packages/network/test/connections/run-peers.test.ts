import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { peerIdFromString } from '@libp2p/peer-id';
import { multiaddr } from '@multiformats/multiaddr';
import { hour, second } from '@murmuration/base';
import { RunPeers } from '../../src/connections/run-peers.ts';
import { topicOf } from '../../src/node/gossip-options.ts';
import { runId, startPeer, startRogue, until } from '../peers.ts';

test('RunPeers disconnects a peer whose gossip stream is gone while a connection is open, and is found again', async (t) => {
  const watcher = await startRogue(t, 1, []);
  const events: string[] = [];
  const peers = new RunPeers(watcher.node, {
    topic: topicOf(runId),
    watchMs: 100,
    muteMs: 0.5 * second,
    onConnect: (peer) => events.push(`+${peer}`),
    onDisconnect: (peer) => events.push(`-${peer}`),
    onRelease: () => undefined,
  });
  peers.start();
  t.after(() => peers.stop());
  const other = await startPeer(t, 2, { bootstrap: watcher.node.getMultiaddrs().map(String) });
  const peer = other.network.peer;
  await until('it is connected', () => peers.connected().includes(peer));
  const gossipStreams = () =>
    watcher.node
      .getConnections(peerIdFromString(peer))
      .flatMap(({ streams }) => streams)
      .filter(({ protocol }) => protocol.startsWith('/meshsub/'));
  await until('both gossip streams are open', () => gossipStreams().length === 2);
  for (const stream of gossipStreams()) stream.abort(new Error('the test cuts it'));
  await until('it is disconnected', () => events.length >= 2);
  await until('it is back', () => events.length >= 3 && gossipStreams().length === 2);
  assert.deepEqual(events.slice(0, 3), [`+${peer}`, `-${peer}`, `+${peer}`]);
  await other.network.publish(Uint8Array.of(1));
});

test('RunPeers keeps a peer of which one of two connections closes', async (t) => {
  const first = await startPeer(t, 1);
  const other = await startRogue(t, 2, []);
  const [address] = first.network.addresses();
  assert.ok(address);
  const target = multiaddr(address);
  const one = await other.node.dial(target);
  const two = await other.node.dial(target, { force: true });
  await until('it is connected', () => first.network.connected().includes(other.peer));
  const events = first.events.length;
  const spare = one.streams.some(({ protocol }) => protocol.startsWith('/meshsub/')) ? two : one;
  await spare.close();
  await until('gossip still arrives', async () => {
    await other.node.services.gossip.publish(topicOf(runId), Uint8Array.of(7));
    return first.messages.length > 0;
  });
  assert.equal(first.events.length, events);
});

/** A watcher that has received another peer's subscription, and opens its own gossip stream only after `open`. */
async function halfOpen(t: TestContext, times: { watchMs: number; muteMs: number }) {
  const { node } = await startRogue(t, 1, []);
  const { gossip } = node.services;
  const topic = topicOf(runId);
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  node.addEventListener('connection:open', ({ detail: connection }) => {
    const newStream = connection.newStream.bind(connection);
    connection.newStream = async (protocols, options) => {
      if (String(protocols).includes('/meshsub/')) await opened;
      return newStream(protocols, options);
    };
  });
  const peers = new RunPeers(node, {
    topic,
    ...times,
    onConnect: () => void gossip.publish(topic, Uint8Array.of(1)),
    onDisconnect: () => undefined,
    onRelease: () => undefined,
  });
  peers.start();
  t.after(() => peers.stop());
  const subscribed = once(gossip, 'subscription-change');
  const other = await startPeer(t, 2, { bootstrap: node.getMultiaddrs().map(String) });
  await subscribed;
  return { node, other, open };
}

test('RunPeers reports a peer only when a message published at once reaches it', async (t) => {
  const { node, other, open } = await halfOpen(t, { watchMs: hour, muteMs: hour });
  await node.services.ping.ping(peerIdFromString(other.network.peer));
  open();
  await until('the message arrives', () => other.messages.length === 1);
});

test('RunPeers disconnects a subscriber to which no gossip stream opens', async (t) => {
  const { node } = await halfOpen(t, { watchMs: 20, muteMs: 50 });
  const [connection] = node.getConnections();
  await until('it is disconnected', () => connection?.status !== 'open');
});
