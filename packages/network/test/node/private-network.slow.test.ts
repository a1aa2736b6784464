import assert from 'node:assert/strict';
import { test } from 'node:test';
import { preSharedKey } from '@libp2p/pnet';
import { byteStream, multiaddrConnectionPair } from '@libp2p/utils';
import { privateNetwork } from '../../src/node/private-network.ts';
import { impatient, networkError, startPeer, until } from '../peers.ts';

const secretOf = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);

test('createNetwork with a secret connects to those who share it, and to nobody else', async (t) => {
  const limits = impatient;
  const host = await startPeer(t, 1, { limits, secret: secretOf(1) });
  const bootstrap = host.network.addresses();
  const friend = await startPeer(t, 2, { limits, bootstrap, secret: secretOf(1) });
  const stranger = await startPeer(t, 3, { limits, bootstrap });
  const other = await startPeer(t, 4, { limits, bootstrap, secret: secretOf(2) });
  await until('the friend is connected', () => friend.network.connected().length === 1);
  await until('the host is connected', () => host.network.connected().includes(friend.network.peer));
  await until(
    'the dials of both others have ended',
    () => stranger.dials.length > 0 && other.dials.length > 0,
  );
  assert.deepEqual(new Set(stranger.dials.map(({ outcome }) => outcome)), new Set(['no-handshake']));
  assert.ok(other.dials.every(({ outcome }) => outcome !== 'connected'));
  assert.deepEqual(host.network.connected(), [friend.network.peer]);
  for (const { network } of [stranger, other]) assert.deepEqual(network.connected(), []);
  await host.network.publish(Uint8Array.of(7));
  await until('the message arrives', () => friend.messages.length === 1);
});

test('createNetwork refuses a secret of another length', async (t) => {
  await assert.rejects(startPeer(t, 1, { secret: new Uint8Array(31) }), networkError('bad-secret'));
});

async function protectedPair(one, other) {
  const [outbound, inbound] = multiaddrConnectionPair({ delay: 0 });
  const ends = await Promise.all([one.protect(outbound, {}), other.protect(inbound, {})]);
  return ends.map((end) => byteStream(end));
}

async function assertArrives(from, to, length) {
  const bytes = Uint8Array.from({ length }, (_, index) => index % 251);
  const [received] = await Promise.all([to.read({ bytes: length }), from.write(bytes)]);
  assert.ok(Buffer.from(received.subarray()).equals(bytes), `${length} bytes`);
}

test('privateNetwork exchanges pieces of any length with @libp2p/pnet, which released versions use', async () => {
  const psk = Buffer.from(`/key/swarm/psk/1.0.0/\n/base16/\n${Buffer.from(secretOf(1)).toString('hex')}`);
  const [ours, theirs] = await protectedPair(privateNetwork(secretOf(1))(), preSharedKey({ psk })());
  for (const length of [1, 63, 64, 65, 3, 128, 65_537, 7]) {
    await assertArrives(ours, theirs, length);
    await assertArrives(theirs, ours, length);
  }
});

test('privateNetwork works after thousands of connections, and after a large message', async () => {
  const protector = privateNetwork(secretOf(1))();
  const pairs = await Promise.all(Array.from({ length: 3_000 }, () => protectedPair(protector, protector)));
  const [one, other] = pairs[0];
  await assertArrives(one, other, 1_000_000);
  for (const [from, to] of pairs.slice(-300)) await assertArrives(from, to, 100);
});
