import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startPeer, startPeers, type TestPeer, until } from '../peers.ts';

test('Two nodes with one key are told of each other by a third peer; the first one is heard as before', async (t) => {
  const [third, original] = (await startPeers(t, 2)) as [TestPeer, TestPeer];
  const bootstrap = third.network.addresses();
  const beforeMs = Date.now();
  const copy = await startPeer(t, 2, { bootstrap });
  assert.equal(copy.network.peer, original.network.peer);
  await until('both know', () => original.copies.length > 0 && copy.copies.length > 0);
  assert.deepEqual(
    [original.copies, copy.copies].map((copies) => copies.map(({ isEarlier }) => isEarlier)),
    [[false], [true]],
  );
  const [seen] = original.copies;
  assert.match(seen?.address ?? '', /^\/ip4\/127\.0\.0\.1\/tcp\/\d+/);
  assert.ok(seen && seen.startedMs >= beforeMs && seen.startedMs <= Date.now());

  await copy.network.publish(Uint8Array.of(66)).catch(() => undefined);
  for (let number = 0; number < 10; number++) {
    await original.network.publish(Uint8Array.of(number));
    await until('the message has come', () => third.messages.length > number);
    if (number !== 4) continue;
    const dials = copy.dials.length;
    await until('the copy has dialled again', () => copy.dials.length > dials);
  }
  assert.deepEqual(
    third.messages.map(({ bytes }) => bytes[0]),
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
  );
  assert.ok(!third.events.includes(`-${original.network.peer}`));

  await original.network.stop();
  await until('the copy is let in once the original has stopped', async () => {
    await copy.network.publish(crypto.getRandomValues(new Uint8Array(8)));
    return third.messages.length > 10;
  });
});
