import assert from 'node:assert/strict';
import { test } from 'node:test';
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
