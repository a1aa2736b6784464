import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatFor } from '@murmuration/base';
import { checkShareProof, createReplica, LedgerProver } from '@murmuration/protocol';
import { type Bus, type BusPeer, createBus, createKey } from '../harness.ts';
import { reopenLedger } from '../ledgers.ts';

const graceMs = 30_000;

/** A founder and so many guests, connected to each other. */
function friends(
  guests: number,
  more: { readonly minPeers?: number; readonly alwaysOn?: true } = {},
  servers: number[] = [],
) {
  const bus = createBus({
    members: 1,
    guests,
    create: (init, components) =>
      createReplica(
        { ...init, alwaysOn: servers.some((index) => createKey(index + 1).peer === init.self) },
        components,
      ),
    run: {
      protocol: formatFor({ trusted: more }),
      trusted: { earlyStopping: true, ...more },
      rounds: 100,
      round: { steps: 1, overlapSteps: 0, graceMs, durationMaxMs: graceMs, viewTimeoutMs: 1_500 },
      membership: { votersMax: 64, earnedAfter: 1, silentAfter: 8, stallMs: 0 },
    },
  });
  for (const peer of bus.peers) connect(bus, peer);
  return { bus, peers: bus.peers as [BusPeer, BusPeer, BusPeer] };
}

function connect(bus: Bus, peer: BusPeer) {
  for (const other of bus.peers.filter((each) => each !== peer)) {
    peer.handle({ kind: 'connected', peer: other.key.peer });
    other.handle({ kind: 'connected', peer: peer.key.peer });
  }
  bus.wait(2_000);
}

function rounds(bus: Bus, count: number, peers = bus.peers, improving = true) {
  for (let round = 0; round < count; round++) {
    for (const peer of peers) if (peer.replica.view.mayContribute) peer.contribute({ improving });
    bus.flow();
    bus.wait(2_000);
  }
}

const heightOf = ({ replica }: BusPeer) => replica.view.final.height;
const blocksOf = ({ effects }: BusPeer) =>
  effects.flatMap((effect) => (effect.kind === 'settle' ? [effect.block] : []));
const closeLid = (bus: Bus, ...asleep: BusPeer[]) => {
  bus.drops = (from, to) => asleep.includes(from) || asleep.includes(to);
};

test('R140 guests count as much as the founder from their first round on, whatever their norms', () => {
  const { bus, peers } = friends(2);
  for (const [index, peer] of peers.toReversed().entries()) {
    peer.contribute({ norm: 100 ** (2 - index) });
    bus.flow();
  }
  bus.wait(2_000);
  const [first] = blocksOf(peers[0]);
  assert.deepEqual(
    first?.execution.inputs.map(({ weight, clip }) => ({ weight, clip })),
    Array(3).fill({ weight: 1, clip: 1 }),
  );
  assert.equal(first?.execution.outerStep, 1);
});

test('R142 every round waits for a slow guest', () => {
  const { bus, peers } = friends(2);
  const [founder, fast, slow] = peers;
  rounds(bus, 3);
  for (const lateMs of [1_000, 25_000, 2_000, 20_000]) {
    const height = heightOf(founder);
    rounds(bus, 1, [founder, fast]);
    bus.wait(lateMs);
    assert.equal(heightOf(founder), height);
    rounds(bus, 1, [slow]);
    assert.equal(blocksOf(founder).at(-1)?.contributions.length, 3);
  }
});

for (const [guests, asleep] of [
  [1, 1],
  [2, 0],
  [2, 1],
  [2, 2],
  [3, 3],
] as const)
  test(`R142 peer ${asleep} of ${guests + 1} closes its lid: that costs one grace, and it counts again later`, () => {
    const { bus } = friends(guests);
    rounds(bus, 4);
    const sleeper = bus.peers[asleep] as BusPeer;
    const awake = bus.peers.filter((peer) => peer !== sleeper);
    const [witness] = awake as [BusPeer];
    closeLid(bus, sleeper);
    rounds(bus, 1, awake);
    bus.wait(graceMs);
    const height = heightOf(witness);
    rounds(bus, 20, awake);
    assert.ok(heightOf(witness) >= height + 18, `from ${height} to ${heightOf(witness)}`);
    assert.equal(witness.replica.view.members.length % 2, 1);
    assert.equal(witness.replica.view.members.includes(sleeper.key.peer), asleep === 0);

    closeLid(bus);
    bus.wait(60_000);
    rounds(bus, 4);
    assert.equal(blocksOf(witness).at(-1)?.contributions.length, guests + 1);
  });

test('R141 a run converges when the last peer stops improving', () => {
  const { bus, peers } = friends(2);
  const [founder, first, second] = peers;
  assert.ok(!founder.replica.view.converged);
  rounds(bus, 3);
  rounds(bus, 1, [founder, first], false);
  rounds(bus, 1, [second], true);
  assert.ok(!founder.replica.view.converged);
  rounds(bus, 1, peers, false);
  assert.ok(peers.every(({ replica }) => replica.view.converged));
  const { view } = founder.replica.view;
  bus.wait(600_000);
  assert.equal(founder.replica.view.view, view, 'an idle run skips no views');
});

test('R141 a peer that was improving when it left keeps the others training for a few rounds only', () => {
  const { bus, peers } = friends(1);
  const [founder, guest] = peers;
  rounds(bus, 3);
  closeLid(bus, guest);
  rounds(bus, 1, [founder], false);
  bus.wait(graceMs);
  assert.ok(!founder.replica.view.converged);
  rounds(bus, 8, [founder], false);
  assert.ok(founder.replica.view.converged);
});

test('R143 a latecomer resumes a converged run of which only the founder is online', () => {
  const { bus, peers } = friends(2);
  const [founder, first, second] = peers;
  rounds(bus, 4);
  assert.equal(founder.replica.view.members.length, 3);
  rounds(bus, 1, peers, false);
  assert.deepEqual(founder.replica.view.members, [founder.key.peer]);
  closeLid(bus, first, second);

  const late = bus.join(9);
  connect(bus, late);
  bus.wait(20_000);
  const height = heightOf(founder);
  rounds(bus, 1, [late]);
  assert.equal(heightOf(founder), height + 1);
  assert.ok(!founder.replica.view.converged);
  rounds(bus, 1, [founder, late]);
  bus.wait(graceMs);
  rounds(bus, 3, [founder, late]);
  assert.equal(heightOf(founder), height + 5);
});

test('R143 a founder that was away for long goes on with either friend', () => {
  for (const leaver of [1, 2]) {
    const { bus, peers } = friends(2);
    const [founder, ...others] = peers;
    rounds(bus, 4);
    closeLid(bus, founder);
    rounds(bus, 1, others);
    bus.wait(graceMs);
    rounds(bus, 20, others);
    const gone = peers[leaver] as BusPeer;
    const awake = peers.filter((peer) => peer !== gone);
    closeLid(bus, gone);
    bus.wait(60_000);
    const height = heightOf(founder);
    rounds(bus, 1, awake);
    bus.wait(graceMs);
    rounds(bus, 5, awake);
    assert.ok(height > 20 && heightOf(founder) >= height + 5, `from ${height} to ${heightOf(founder)}`);
  }
});

test('R142 a round waits for a voter that is too slow to have voted for the last one', () => {
  const { bus, peers } = friends(2);
  const [founder, fast, slow] = peers;
  rounds(bus, 4);
  slow.contribute();
  bus.flow();
  bus.wait(100);
  closeLid(bus, slow);
  const height = heightOf(founder);
  for (let round = 0; round < 3; round++) rounds(bus, 1, [founder, fast]);
  assert.equal(heightOf(founder), height + 1);
});

/** A founder without data, and so many sites. */
function consortium(sites: number, minPeers: number) {
  const { bus, peers } = friends(0, { minPeers });
  const [coordinator] = peers;
  coordinator.handle({ kind: 'rests', rests: true });
  const join = (): BusPeer => {
    const site = bus.join(bus.peers.length + 1);
    connect(bus, site);
    return site;
  };
  return { bus, coordinator, join, sites: Array.from({ length: sites }, join) };
}

const missingOf = ({ peers }: Bus) => peers.map(({ replica }) => replica.view.peersMissing);
const hasSeat = ({ replica }: BusPeer) => replica.view.role === 'member';

test('R144 no delta is sent until minPeers train, and the first rounds have all of them', () => {
  const { bus, coordinator, sites, join } = consortium(2, 3);
  bus.wait(300_000);
  assert.deepEqual(missingOf(bus), [1, 1, 1]);
  assert.ok(sites.every(({ replica }) => !replica.view.mayContribute));

  const last = join();
  assert.deepEqual(missingOf(bus), Array(4).fill(undefined));
  rounds(bus, 1, sites);
  bus.wait(10 * graceMs);
  assert.equal(heightOf(coordinator), 0);
  rounds(bus, 1, [last]);
  rounds(bus, 3, [...sites, last]);
  assert.deepEqual(
    blocksOf(coordinator).map(({ contributions }) => contributions.length),
    [3, 3, 3, 3],
  );
});

test('R144 a peer that paused, disconnected or fell silent before the start does not count', () => {
  const { bus, coordinator, sites } = consortium(3, 4);
  const [paused, disconnected, silent] = sites as [BusPeer, BusPeer, BusPeer];
  closeLid(bus, disconnected);
  coordinator.handle({ kind: 'disconnected', peer: disconnected.key.peer });
  assert.equal(coordinator.replica.view.peersMissing, 2);
  paused.handle({ kind: 'rests', rests: true });
  closeLid(bus, disconnected, silent);
  bus.wait(60_000);
  assert.equal(coordinator.replica.view.peersMissing, 4);
});

test('R145 a coordinator keeps its seat, and holds the only one of a converged run for a latecomer', () => {
  const { bus, coordinator, sites, join } = consortium(3, 3);
  rounds(bus, 10, sites);
  assert.equal(heightOf(coordinator), 10);
  assert.ok(hasSeat(coordinator));
  assert.equal(coordinator.replica.view.members.length, 3);
  rounds(bus, 1, sites, false);
  assert.deepEqual(coordinator.replica.view.members, [coordinator.key.peer]);
  closeLid(bus, ...sites);
  const late = join();
  bus.wait(20_000);
  rounds(bus, 1, [late]);
  assert.equal(heightOf(coordinator), 12);
});

test('R145 the sites continue without their coordinator, which gets its seat back on return', () => {
  const { bus, coordinator, sites } = consortium(3, 3);
  rounds(bus, 3, sites);
  closeLid(bus, coordinator);
  rounds(bus, 26, sites);
  assert.ok(sites.every(hasSeat));
  closeLid(bus);
  bus.wait(20_000);
  rounds(bus, 4, sites);
  assert.ok(hasSeat(coordinator));
  assert.equal(coordinator.replica.view.members.length, 3);
});

test('R145 a coordinator that has left is not seated again', () => {
  const { bus, coordinator, sites } = consortium(3, 3);
  rounds(bus, 3, sites);
  coordinator.handle({ kind: 'leave' });
  rounds(bus, 6, sites);
  assert.ok(!hasSeat(coordinator));
  assert.ok(sites.every(hasSeat));
});

for (const returns of [true, false])
  test(`R146 a run pauses for a newcomer that it outpaced, who ${returns ? 'catches up' : 'leaves'}`, () => {
    const { bus, peers } = friends(1);
    const [founder, newcomer] = peers;
    closeLid(bus, newcomer);
    rounds(bus, 10, [founder]);
    bus.drops = (from) => from === founder;
    rounds(bus, 1, [newcomer]);
    const height = heightOf(founder);
    rounds(bus, 3, [founder]);
    assert.equal(heightOf(founder), height);
    if (returns) closeLid(bus);
    else bus.wait(graceMs);
    rounds(bus, 10);
    assert.ok(heightOf(founder) >= height + (returns ? 2 : 10));
    assert.equal(blocksOf(founder).at(-1)?.contributions.length, returns ? 2 : 1);
  });

/** A founder that is ten rounds ahead of guests, which receive nothing. */
function outpacing(guests: number) {
  const { bus, peers } = friends(guests);
  const [founder, ...stragglers] = peers;
  closeLid(bus, ...stragglers);
  rounds(bus, 10, [founder]);
  bus.drops = (from) => from === founder;
  return { bus, founder, stragglers };
}

test('R146 stragglers that take turns cannot keep a run paused', () => {
  const { bus, founder, stragglers } = outpacing(4);
  const height = heightOf(founder);
  for (const straggler of stragglers) {
    rounds(bus, 1, [straggler]);
    rounds(bus, 1, [founder]);
    bus.wait(graceMs / 2 - 4_000);
  }
  assert.ok(heightOf(founder) >= height + 2);
});

test('R146 a pause ends when its straggler disconnects', () => {
  const { bus, founder, stragglers } = outpacing(1);
  const height = heightOf(founder);
  rounds(bus, 1, stragglers);
  rounds(bus, 1, [founder]);
  assert.equal(heightOf(founder), height);
  founder.handle({ kind: 'disconnected', peer: stragglers[0].key.peer });
  bus.flow();
  assert.equal(heightOf(founder), height + 1);
});

const seatsOf = ({ peers }: Bus) => peers.flatMap((peer, index) => (hasSeat(peer) ? [index] : []));

test('R150 a run without the setting ignores that a peer is always on', () => {
  const { bus } = friends(2, {}, [1]);
  rounds(bus, 3);
  assert.deepEqual(seatsOf(bus), [0, 1, 2]);
});

test('R151 two always-on peers get a third voter, and keep their seats in a converged run', () => {
  const { bus, peers } = friends(4, { alwaysOn: true }, [3, 4]);
  rounds(bus, 3);
  rounds(bus, 1, bus.peers, false);
  bus.wait(120_000);
  assert.deepEqual(seatsOf(bus), [0, 3, 4]);
  assert.equal(heightOf(peers[0]), 4);
});

test('R153 a share proof passes an opening that gives a founder its seat back', () => {
  const { bus, peers } = friends(1, { alwaysOn: true }, [1]);
  rounds(bus, 3);
  assert.deepEqual(seatsOf(bus), [1]);
  const { run, runId } = bus;
  const [entries, keys] = [peers[0].ledger.map(({ bytes }) => bytes), peers.map(({ key }) => key)];
  const prover = new LedgerProver({ run, runId }, keys[0].components);
  for (const entry of reopenLedger({ run, runId, entries, keys, peers }, entries.length, run.founders))
    assert.equal(prover.take(entry), undefined);
  assert.equal(checkShareProof(prover.prove(), keys[0].components).peer, run.founders[0]);
});

test('R152 an always-on peer gets the seat of an idle run, and hands it back when it leaves', () => {
  const { bus, peers } = friends(1, { alwaysOn: true }, [2]);
  rounds(bus, 2, peers, false);
  const server = bus.join(3);
  connect(bus, server);
  bus.wait(60_000);
  assert.deepEqual(seatsOf(bus), [2]);
  server.restart();
  server.handle({ kind: 'leave' });
  bus.wait(60_000);
  assert.deepEqual(seatsOf(bus), [0]);
  assert.equal(blocksOf(peers[0]).filter(({ contributions }) => contributions.length === 0).length, 2);
  assert.ok(peers[0].replica.view.converged);
});

test('R152 one of two always-on peers leaves while the third voter is offline', () => {
  const { bus, peers } = friends(2, { alwaysOn: true }, [1, 2]);
  const [laptop, leaver, heir] = peers;
  rounds(bus, 3);
  closeLid(bus, laptop);
  leaver.handle({ kind: 'leave' });
  bus.wait(60_000);
  assert.deepEqual(heir.replica.view.members, [heir.key.peer]);
});

test('R344 a peer catches up from a guest while no voter is online', () => {
  const { bus, peers } = friends(2);
  const [founder, ahead, behind] = peers;
  rounds(bus, 3);
  closeLid(bus, behind);
  rounds(bus, 1, [founder, ahead]);
  bus.wait(graceMs);
  rounds(bus, 12, [founder, ahead]);
  assert.ok(!hasSeat(ahead));
  closeLid(bus, founder);
  ahead.restart();
  bus.wait(10_000);
  assert.equal(heightOf(behind), heightOf(founder));
});

test('R143 the heir of an always-on peer gives no seat to peers that are gone', () => {
  const { bus, peers } = friends(2, { alwaysOn: true }, [1]);
  const [founder, server, heir] = peers;
  rounds(bus, 2, [founder, heir]);
  closeLid(bus, founder);
  server.handle({ kind: 'disconnected', peer: founder.key.peer });
  rounds(bus, 6, [heir]);
  server.handle({ kind: 'leave' });
  rounds(bus, 1, [heir]);
  closeLid(bus, founder, server);
  rounds(bus, 3, [heir]);
  assert.deepEqual(heir.replica.view.members, [heir.key.peer]);
});
