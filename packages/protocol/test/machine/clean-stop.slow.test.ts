import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatFor } from '@murmuration/base';
import { createReplica } from '@murmuration/protocol';
import type { ReplicaInit } from '../../src/machine/interface.ts';
import { type BusPeer, createBus, createKey } from '../harness.ts';

const trusted = { earlyStopping: true, alwaysOn: true } as const;
const round = { steps: 1, overlapSteps: 0, graceMs: 60_000, durationMaxMs: 60_000, viewTimeoutMs: 20_000 };

/** A founder and its guests, after three rounds together. Peers are named by their indices. */
function friends(guests: number, inits: Record<number, Partial<ReplicaInit>> = {}) {
  const ids = Array.from({ length: guests + 1 }, (_, index) => createKey(index + 1).peer);
  const bus = createBus({
    members: 1,
    guests,
    create: (init, components) =>
      createReplica({ ...init, handsOver: true, ...inits[ids.indexOf(init.self)] }, components),
    run: {
      protocol: formatFor({ trusted }),
      trusted,
      rounds: 100,
      round,
      membership: { votersMax: 64, earnedAfter: 1, silentAfter: 8, stallMs: 0 },
    },
  });
  const offline = new Set<BusPeer>();
  const online = () => bus.peers.filter((peer) => !offline.has(peer));
  const tell = (peer: BusPeer, kind: 'connected' | 'disconnected') => {
    for (const other of online().filter((each) => each !== peer)) {
      peer.handle({ kind, peer: other.key.peer });
      other.handle({ kind, peer: peer.key.peer });
    }
  };
  const reportOf = ({ effects }: BusPeer) =>
    effects.flatMap((each) =>
      each.kind === 'report' && each.report.kind === 'stopping' ? [each.report] : [],
    )[0];
  const group = {
    bus,
    seats: (at: number) => bus.peers[at].replica.view.members.map((peer) => ids.indexOf(peer)).sort(),
    /** Returns how many rounds became final. */
    train(count: number, improving = true) {
      const height = () => online()[0].replica.view.final.height;
      const before = height();
      for (let done = 0; done < count; done++) {
        for (const peer of online()) if (peer.replica.view.mayContribute) peer.contribute({ improving });
        bus.flow();
        bus.wait(2_000);
      }
      return height() - before;
    },
    vanish(index: number) {
      offline.add(bus.peers[index]);
      tell(bus.peers[index], 'disconnected');
    },
    /** Each goes offline at its report. Returns their votes, and how long the last one took. */
    stop(...indices: number[]) {
      const startedAt = bus.now;
      for (const index of indices) bus.peers[index].handle({ kind: 'stop' });
      for (; ; bus.wait(100)) {
        bus.flow();
        const staying = indices.filter((index) => !offline.has(bus.peers[index]));
        for (const index of staying) if (reportOf(bus.peers[index])) group.vanish(index);
        const votes = indices.map((index) => reportOf(bus.peers[index])?.vote);
        if (!votes.includes(undefined)) return { votes, ms: bus.now - startedAt };
        assert.ok(bus.now - startedAt < 20_000, 'a stop hangs');
      }
    },
    resume(index: number) {
      const peer = bus.peers[index];
      peer.effects.length = 0;
      offline.delete(peer);
      peer.restart();
      tell(peer, 'connected');
      bus.wait(5_000);
    },
  };
  bus.drops = (from, to) => offline.has(from) || offline.has(to);
  for (const peer of bus.peers) tell(peer, 'connected');
  bus.wait(2_000);
  group.train(3);
  return group;
}

test('R155 the founder hands the only seat over within a second, takes it back, and hands it over again', () => {
  const { stop, seats, train, resume } = friends(1);
  for (let turn = 0; turn < 2; turn++) {
    assert.deepEqual(seats(1), [0]);
    const { votes, ms } = stop(0);
    assert.deepEqual([votes, seats(1)], [['handed-over'], [1]]);
    assert.ok(ms < 1_000, `${ms} ms`);
    assert.equal(train(5), 5);
    resume(0);
    train(3);
  }
});

test('R156 the last peer keeps its seat at once', () => {
  const { stop, seats } = friends(1);
  assert.deepEqual(stop(1).votes, ['none']);
  assert.deepEqual([stop(0), seats(0)], [{ votes: ['kept'], ms: 0 }, [0]]);
});

for (const [leaver, absent, heir] of [
  [0, 1, 2],
  [1, 0, 2],
  [2, 1, 0],
  [1, 2, 0],
])
  test(`R155 of three members, ${leaver} stops while ${absent} is offline, and ${heir} continues alone`, () => {
    const { stop, seats, train, vanish } = friends(2);
    assert.deepEqual(seats(heir), [0, 1, 2]);
    vanish(absent);
    const { votes, ms } = stop(leaver);
    assert.deepEqual([votes, seats(heir)], [['handed-over'], [heir]]);
    assert.ok(ms < 3_000, `${ms} ms`);
    assert.equal(train(5), 5);
  });

for (const [guests, expected] of [
  [2, 1],
  [3, 3],
  [4, 3],
])
  test(`R155 ${guests} peers that stay get ${expected} seats`, () => {
    const { stop, seats, train } = friends(guests);
    stop(0);
    assert.equal(seats(1).length, expected);
    assert.equal(train(5), 5);
    assert.ok(!seats(1).includes(0));
  });

for (const guests of [1, 2])
  test(`R155 one of ${guests + 1} peers that stop together keeps the only seat, and reports it`, () => {
    const { bus, stop, seats } = friends(guests);
    const { votes, ms } = stop(...bus.peers.keys());
    assert.deepEqual(votes, guests === 1 ? ['kept', 'none'] : ['kept', 'handed-over', 'handed-over']);
    for (const index of bus.peers.keys()) assert.deepEqual(seats(index), [0]);
    assert.ok(ms < 3_000, `${ms} ms`);
  });

for (const delayMs of [0, 100, 200, 300, 400])
  test(`R156 an heir that stops ${delayMs} ms later knows whether it has the seat`, () => {
    const { bus, stop, seats } = friends(1);
    bus.peers[0].handle({ kind: 'stop' });
    bus.flow();
    bus.wait(delayMs);
    const { votes } = stop(1, 0);
    assert.deepEqual([seats(0), seats(1)], Array(2).fill([1 - votes.indexOf('kept')]));
  });

test('R155 a late delta earns a peer that has stopped no seat', () => {
  const { bus, stop, seats, train, resume } = friends(1);
  stop(0);
  resume(0);
  train(1);
  bus.peers[0].contribute({ improving: true });
  assert.deepEqual(stop(0).votes, ['none']);
  assert.equal(train(5), 5);
  assert.deepEqual(seats(1), [1]);
});

test('R155 a converged run hands its seat over, but not to a peer that ends with the run', () => {
  const { bus, stop, seats, train } = friends(2, { 1: { endsWithRun: true } });
  train(2, false);
  assert.deepEqual([stop(0).votes, seats(2)], [['handed-over'], [2]]);
  assert.ok(bus.peers[2].replica.view.converged);
  assert.deepEqual(stop(2).votes, ['kept']);
});

test('R155 an always-on peer inherits before any other', () => {
  const { stop, seats } = friends(4, { 3: { alwaysOn: true }, 4: { alwaysOn: true } });
  assert.deepEqual([stop(3).votes, seats(0)], [['handed-over'], [4]]);
});

for (const guests of [1, 2])
  test(`R154 seats stay as they are beside ${guests === 1 ? 'a guest' : 'a member'} that does not hand over`, () => {
    const { stop, seats } = friends(guests, { 1: { handsOver: false } });
    const before = seats(1);
    assert.deepEqual([stop(0), seats(1)], [{ votes: ['kept'], ms: 3_000 }, before]);
  });

test('R154 a request ends with its process', () => {
  const { bus, stop, seats, train, resume } = friends(1);
  const { drops } = bus;
  bus.drops = (from) => from === bus.peers[1];
  assert.deepEqual(stop(0).votes, ['kept']);
  bus.drops = drops;
  resume(0);
  train(3);
  assert.ok(bus.peers[1].effects.every((each) => each.kind !== 'report' || each.report.kind !== 'retired'));
  assert.deepEqual(seats(1), [0]);
});

test('R156 a peer gives up on an heir that does not confirm, and the seat stays handed over', () => {
  const { bus, stop, seats, train, resume } = friends(1);
  const { drops } = bus;
  bus.peers[0].handle({ kind: 'stop' });
  bus.flow();
  bus.drops = () => true;
  assert.deepEqual(stop(0), { votes: ['unconfirmed'], ms: 15_000 });
  assert.deepEqual([seats(0), seats(1)], [[1], [0]]);
  bus.drops = drops;
  resume(0);
  assert.equal(train(1), 1);
  assert.deepEqual(seats(1), [1]);
});

test('R156 a member whose rounds are held hands nothing over', () => {
  const { bus, stop, seats } = friends(1);
  bus.peers[0].handle({ kind: 'hold', isHeld: true });
  assert.deepEqual([stop(0), seats(0)], [{ votes: ['kept'], ms: 0 }, [0]]);
});
