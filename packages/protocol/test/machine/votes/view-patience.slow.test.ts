import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor, second } from '@murmuration/base';
import { createReplica } from '@murmuration/protocol';
import {
  goneAfterMs,
  patienceGrowth,
  patienceMargin,
  patienceMinMs,
  proposalWaitsKept,
  viewTimeoutGrowth,
  viewTimeoutMaxMs,
} from '../../../src/defaults.ts';
import { type Bus, type BusPeer, createBus } from '../../harness.ts';

/** As runs have them by default. */
const round = {
  steps: 5,
  overlapSteps: 0,
  graceMs: 10 * second,
  durationMaxMs: 60 * second,
  viewTimeoutMs: 20 * second,
};

const heightOf = (bus: Bus): number => Math.max(...bus.peers.map(({ replica }) => replica.view.final.height));

/** These contribute; returns how long it takes from then until a block is final. */
function timeOf(bus: Bus, peers: readonly BusPeer[]): number {
  const before = heightOf(bus);
  const start = bus.now;
  for (const peer of peers) if (peer.replica.view.mayContribute) peer.contribute();
  bus.flow();
  while (heightOf(bus) === before && bus.now < start + 200 * second) bus.wait(10);
  return bus.now - start;
}

const connect = (bus: Bus, kind: 'connected' | 'disconnected', peers: readonly BusPeer[]): void => {
  for (const { key } of peers)
    for (const other of bus.peers)
      if (other.key !== key) {
        other.handle({ kind, peer: key.peer });
        if (kind === 'connected')
          peers.find((peer) => peer.key === key)?.handle({ kind, peer: other.key.peer });
      }
  bus.flow();
};

/** Those who propose next. */
function nextProposers(bus: Bus, count: number): BusPeer[] {
  const { view } = (bus.peers[0] as BusPeer).replica.view;
  return Array.from({ length: count }, (_, index) => bus.peers[(view + index) % bus.peers.length] as BusPeer);
}

const skipsOf = ({ effects }: BusPeer): number =>
  effects.filter((effect) => effect.kind === 'report' && effect.report.kind === 'skipped').length;

for (const [members, dead, isNoticed, mostMs] of [
  [4, 1, false, 3_100],
  [4, 1, true, 1_100],
  [5, 2, true, 1_500],
  [7, 3, true, 1_500],
] as const)
  test(`skip costs seconds where the next ${dead} of ${members} proposers die, ${isNoticed ? 'and' : 'but not'} their connections (G3)`, () => {
    const bus = createBus({ members, run: { rounds: 60, round } });
    connect(bus, 'connected', bus.peers);
    for (let count = 0; count < 6; count++) timeOf(bus, bus.peers);
    assert.equal(heightOf(bus), 6);
    const gone = nextProposers(bus, dead);
    const left = bus.peers.filter((peer) => !gone.includes(peer));
    bus.drops = (from, to) => gone.includes(from) || gone.includes(to);
    if (isNoticed) connect(bus, 'disconnected', gone);
    const [first = 0, ...later] = Array.from({ length: 9 }, () => timeOf(bus, left));
    assert.ok(first <= mostMs, `${first} ms in the round in which they died`);
    assert.ok(Math.max(...later) <= 200, `${later} ms in the rounds after it`);
  });

test('skip leaves the turn to a proposer that is heard through others only', () => {
  const bus = createBus({ members: 4, run: { rounds: 60, round } });
  connect(bus, 'connected', bus.peers);
  for (let count = 0; count < 3; count++) timeOf(bus, bus.peers);
  connect(bus, 'disconnected', nextProposers(bus, 1));
  bus.wait(2 * goneAfterMs);
  for (let count = 0; count < 8; count++) timeOf(bus, bus.peers);
  assert.equal(heightOf(bus), 11);
  assert.deepEqual(bus.peers.map(skipsOf), [0, 0, 0, 0]);
});

test('skip takes nobody for gone where a peer has lost all others', () => {
  const bus = createBus({ members: 3, run: { rounds: 60, round } });
  const [first] = bus.peers as [BusPeer];
  connect(bus, 'connected', bus.peers);
  for (let count = 0; count < 2; count++) timeOf(bus, bus.peers);
  assert.notEqual(nextProposers(bus, 1)[0], first);
  const others = bus.peers.slice(1);
  bus.drops = (from, to) => from === first || to === first;
  for (const { key } of others) first.handle({ kind: 'disconnected', peer: key.peer });
  const said = first.effects.length;
  first.contribute();
  bus.wait(goneAfterMs + patienceMinMs);
  const votes = first.effects
    .slice(said)
    .filter((effect) => effect.kind === 'persist' && /^vote/.test(effect.record.key));
  assert.deepEqual(votes, []);
});

test('skip gives each view longer, up to its timer, where proposals stop to come in time (G3)', () => {
  assert.deepEqual(
    [patienceMargin, patienceMinMs, patienceGrowth, proposalWaitsKept, goneAfterMs],
    [3, 3_000, 2, 8, 1_000],
    'as docs/protocol specifies',
  );
  let isMute = false;
  const bus = createBus({
    members: 4,
    run: { rounds: 60, round },
    create(init, components) {
      const replica = createReplica(init, components);
      const isProposal = (bytes: Uint8Array): boolean =>
        (decodeCbor(bytes) as Uint8Array[]).some(
          (it) => (decodeCbor(it) as { kind: string }).kind === 'proposal',
        );
      return {
        handle: (event, now) =>
          replica
            .handle(event, now)
            .filter((effect) => !(isMute && effect.kind === 'publish' && isProposal(effect.bytes))),
        get view() {
          return replica.view;
        },
      };
    },
  });
  for (let count = 0; count < 4; count++) timeOf(bus, bus.peers);
  isMute = true;
  const [first] = bus.peers as [BusPeer];
  bus.round();
  const times = [bus.now];
  for (let step = 0; step < 10_000 && times.length < 9; step++) {
    const { view } = first.replica.view;
    bus.wait(100);
    if (first.replica.view.view > view) times.push(bus.now);
  }
  const waits = times.slice(1).map((time, index) => time - (times[index] as number));
  for (const [index, wait] of waits.entries()) {
    const timer = Math.min(viewTimeoutMaxMs, round.viewTimeoutMs * viewTimeoutGrowth ** index);
    const expected = Math.min(timer, patienceMinMs * patienceGrowth ** index);
    assert.ok(Math.abs(wait - expected) <= 200, `${waits}: expected ${expected} in view ${index}`);
  }
  assert.equal(Math.round((waits.at(-1) as number) / second), viewTimeoutMaxMs / second);
});
