import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { minute, second } from '@murmuration/base';
import { defaultLimits } from '@murmuration/network';
import { stopClock } from '../../../../test/clock.ts';
import { bounded, until } from '../peers.ts';
import { startLocalDht } from './local-dht.ts';
import { startPuncher } from './punching.ts';

const refusing = { gater: { denyInboundEncryptedConnection: () => true } };
/** Or libp2p may restore a lost connection over TCP. */
const onlyPunching = { gater: { denyDialMultiaddr: () => true } };
const full = { limits: { ...defaultLimits, inboundPerHostMax: 0 } };

/** Two nodes in a DHT on loopback. `look` returns the number of punches so far. */
async function startPair(t: TestContext, theirs = {}, ours = {}) {
  const testnet = await startLocalDht();
  t.after(testnet.destroy);
  const other = await startPuncher(t, 1, testnet.createNode(), theirs);
  const own = await startPuncher(t, 2, testnet.createNode(), ours);
  const connect = t.mock.method(own.dht, 'connect');
  const look = () => {
    own.puncher.dialAll(new Set([other.key]));
    return connect.mock.callCount();
  };
  const failure = async () => {
    await until(
      'the punch fails',
      () => own.puncher.obstacle !== undefined && own.node.getPeers().length === 0,
    );
    return own.puncher.obstacle;
  };
  return { ...own, other, look, failure, clock: stopClock(t) };
}

test('Puncher reports a refusal after the handshake, and backs off', bounded, async (t) => {
  const { look, failure, clock } = await startPair(t, refusing);
  look();
  assert.deepEqual([await failure(), look()], ['refused', 1]);
  clock.advance(3 * second);
  assert.equal(look(), 2);
});

test('Puncher waits a minute while it is excluded', bounded, async (t) => {
  const { look, failure, clock } = await startPair(t, refusing, { isExcluded: () => true });
  look();
  await failure();
  clock.advance(minute - 1);
  assert.equal(look(), 1);
  clock.advance(1);
  assert.equal(look(), 2);
});

test('Puncher does not call a connection limit a refusal', bounded, async (t) => {
  const { look, failure } = await startPair(t, full);
  look();
  assert.equal(await failure(), 'handshake-failed');
});

test('Puncher does not call a timeout a refusal', bounded, async (t) => {
  const { look, failure, other } = await startPair(t);
  const begun = Promise.withResolvers();
  other.accept = (socket) => socket.on('error', () => undefined).on('data', begun.resolve);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  look();
  const failed = begun.promise.then(() => {
    t.mock.timers.tick(minute);
    t.mock.timers.reset();
    return failure();
  });
  assert.equal(await failed, 'handshake-failed');
});

test('Puncher keeps a back-off when another peer is lost, but not in a new network', bounded, async (t) => {
  const { look, failure, puncher } = await startPair(t, full);
  look();
  await failure();
  puncher.hurry(false);
  assert.equal(look(), 1);
  puncher.hurry(true);
  assert.equal(look(), 2);
});

test('Puncher resets a back-off only after a connection has lasted', bounded, async (t) => {
  const { look, node, other, clock } = await startPair(t, onlyPunching, onlyPunching);
  look();
  for (const lastsMs of [minute, 0]) {
    await until('both are connected', () => [node, other.node].every((each) => each.getPeers().length === 1));
    await node.services.ping.ping(other.node.peerId);
    clock.advance(lastsMs);
    for (const each of [node, other.node]) each.getConnections()[0]?.abort(new Error('lost'));
    await until('it is lost', () => node.getPeers().length === 0);
    assert.equal(look(), 2);
  }
});
