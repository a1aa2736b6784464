import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, type PeerId } from '@murmuration/base';
import { queueMax, turnRounds } from '../../src/pool/defaults.ts';
import { Places } from '../../src/pool/places.ts';

const roundMs = 60_000;
const at = (height: number) => ({ height, ms: height * roundMs });
const peersOf = (name: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${name}${index}` as PeerId);

function playRound(places: Places, online: readonly PeerId[], height: number, works = true) {
  for (const peer of online) places.apply(peer, peer.startsWith('invited'), at(height));
  const placed = online.filter((peer) => places.placeOf(peer));
  if (works) for (const peer of placed) places.noteDelta(peer, at(height));
  places.nextRound(at(height + 1));
  return placed;
}

test('volunteers get their places in the order of arrival, at about the announced round, and equal shares', () => {
  const random = createRandom('places');
  for (let trial = 0; trial < 12; trial++) {
    const capacity = 1 + Math.floor(random.unit() * 70);
    const peers = peersOf('anonymous', capacity + 1 + Math.floor(random.unit() * 3 * capacity));
    const places = new Places(roundMs, () => capacity);
    const rounds = new Map(peers.map((peer) => [peer, [] as number[]]));
    let announced: number[] = [];
    for (let height = 0; height < 600; height++) {
      const placed = playRound(places, peers, height);
      assert.equal(placed.length, capacity);
      for (const peer of placed) rounds.get(peer)?.push(height);
      if (height === 0) announced = peers.map((peer) => 1 + (places.turnOf(peer, 1)?.rounds ?? -1));
    }
    const firsts = [...rounds.values()].map(([first]) => first as number);
    assert.deepEqual(firsts, announced);
    assert.deepEqual(
      firsts,
      firsts.toSorted((a, b) => a - b),
    );
    const shares = [...rounds.values()].map(({ length }) => length);
    assert.ok(Math.max(...shares) - Math.min(...shares) <= 2 * turnRounds, `${shares}`);
  }
});

test('an invited volunteer passes a full queue, and keeps its place', () => {
  const places = new Places(roundMs, () => 2);
  const flood = peersOf('anonymous', queueMax + 10);
  const [invited] = peersOf('invited', 1) as [PeerId];
  playRound(places, [...flood, invited], 0);
  for (let height = 1; height < 3 * turnRounds; height++)
    assert.ok(playRound(places, [...flood, invited], height).includes(invited));
  assert.equal(places.turnOf(flood.at(-1) as PeerId, 0), undefined);
});

test('a place goes to the queue when its holder leaves, falls silent or sends nothing, but never within a round', () => {
  const [holder, next] = peersOf('anonymous', 2) as [PeerId, PeerId];
  const waitOf = (online: PeerId[], leaves = false) => {
    const places = new Places(roundMs, () => 1);
    places.apply(holder, false, at(0));
    if (leaves) places.leave(holder);
    let height = 0;
    while (height < 100 && !playRound(places, online, height, false).includes(next)) height++;
    return height;
  };
  assert.deepEqual([waitOf([next], true), waitOf([next]), waitOf([holder, next])], [1, 2, 16]);
});

test('a pool that shrinks queues its anonymous volunteers first', () => {
  let capacity = 4;
  const places = new Places(roundMs, () => capacity);
  const peers = [...peersOf('invited', 2), ...peersOf('anonymous', 2)];
  playRound(places, peers, 0);
  capacity = 2;
  playRound(places, peers, 1);
  assert.deepEqual(playRound(places, peers, 2), peersOf('invited', 2));
});
