import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GossipRateMeter, meshSize, type Neighbourhood } from '../../src/gossip/mesh-size.ts';

const usual: Neighbourhood = {
  connected: 20,
  dependent: 0,
  neighbours: 6,
  isLeaf: false,
  isCongested: false,
  canFollowLedger: false,
  line: { downBytesPerSecond: undefined, upBytesPerSecond: undefined },
  gossip: { received: 30_000, sent: 30_000 },
};
const slow = { downBytesPerSecond: 40_000, upBytesPerSecond: undefined };

test('meshSize takes in all who can reach nobody else, up to 64 neighbours', () => {
  assert.deepEqual(
    [0, 10, 500].map((dependent) => meshSize({ ...usual, dependent }, undefined).max),
    [8, 18, 64],
  );
});

test('meshSize gives two neighbours to who cannot be dialled, and one while its line is full', () => {
  assert.equal(meshSize({ ...usual, isLeaf: true }, undefined).max, 2);
  assert.equal(meshSize({ ...usual, isLeaf: true, isCongested: true }, undefined).max, 1);
});

test('meshSize gives gossip at most a third of a slow line, and a voter hears it in any case', () => {
  const { wanted, max, isListening } = meshSize({ ...usual, line: slow }, undefined);
  assert.deepEqual({ wanted, max, isListening }, { wanted: 2, max: 2, isListening: true });
  const slower = { downBytesPerSecond: 2_000, upBytesPerSecond: undefined };
  assert.equal(meshSize({ ...usual, line: slower }, undefined).wanted, 1);
  const few = meshSize({ ...usual, connected: 3, line: slower }, undefined);
  assert.deepEqual([few.wanted, few.isListening], [0, true]);
  const narrowUp = { downBytesPerSecond: undefined, upBytesPerSecond: 8_000 };
  assert.equal(meshSize({ ...usual, line: narrowUp }, undefined).wanted, 1);
});

test('meshSize spares a slow line the gossip while the ledger tells enough, and not a moment longer', () => {
  const slower = { downBytesPerSecond: 10_000, upBytesPerSecond: undefined };
  const deaf = meshSize({ ...usual, canFollowLedger: true, line: slower }, undefined);
  assert.equal(deaf.isListening, false);
  const quiet = { ...usual, line: slower, gossip: { received: 0, sent: 0 }, neighbours: 0 };
  assert.equal(meshSize({ ...quiet, canFollowLedger: true }, deaf).isListening, false);
  assert.equal(meshSize({ ...quiet, canFollowLedger: false }, deaf).isListening, true);
  assert.equal(meshSize({ ...usual, canFollowLedger: true }, undefined).isListening, true);
});

test('meshSize keeps a peer listening on a slow line while others may need it to reach each other', () => {
  const line = { downBytesPerSecond: 10_000, upBytesPerSecond: undefined };
  const observer = { ...usual, canFollowLedger: true, line, connected: 1, dependent: 1, neighbours: 1 };
  const deaf = meshSize(observer);
  assert.equal(deaf.isListening, false);
  for (const before of [undefined, deaf])
    for (const dependent of [1, 2])
      assert.equal(meshSize({ ...observer, connected: 2, dependent }, before).isListening, true);
  assert.equal(meshSize({ ...observer, connected: 2, isLeaf: true }).isListening, false);
});

test('GossipRateMeter tells the bytes of gossip per second between two looks', () => {
  const meter = new GossipRateMeter();
  const traffic = (received: number, sent: number) => ({
    received: 2 * received,
    sent,
    byProtocol: {
      '/meshsub/1.2.0': { received, sent },
      '/murmuration/blob/1': { received, sent: 0 },
    },
  });
  meter.rate(traffic(1_000, 500), 1_000);
  assert.deepEqual(meter.rate(traffic(5_000, 700), 3_000), { received: 2_000, sent: 100 });
});
