import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import type { SavedStatus } from '@murmuration/peer';
import type { WayOn } from '../../src/govern/way-on.ts';
import { type Facts, findingsOf } from '../../src/monitor/findings.ts';
import { stallOf } from '../../src/monitor/stall.ts';

const [self, ada, bo] = ['self', 'ada', 'bo'] as PeerId[] as [PeerId, PeerId, PeerId];
const nowMs = 10_000_000;
const wayOn: WayOn = { kind: 'reopen', commands: [['recover'], ['start']] };

function facts(
  status: object = {},
  { met = [ada, bo].map((peer) => ({ peer, isConnected: true, sinceMs: 1 })), ...others } = {} as Partial<
    SavedStatus & Facts
  >,
): Facts {
  const saved = {
    timeMs: nowMs - 5_000,
    roster: [self, ada, bo],
    met,
    status: {
      peer: self,
      phase: 'running',
      members: 3,
      connected: 2,
      surroundings: { tried: [] },
      ...status,
    },
  } as unknown as SavedStatus;
  const certifiedMs = [3, 2, 1].map((rounds) => nowMs - rounds * 1_000);
  return {
    nowMs,
    isRunning: true,
    saved,
    quorum: 3,
    port: 4_150,
    certifiedMs,
    wayOnWithout: () => wayOn,
    ...others,
  };
}

test('findingsOf says that all is well only where nothing else is to say', () => {
  assert.deepEqual(findingsOf(facts()), [{ kind: 'well', weight: 'good' }]);
  assert.deepEqual(findingsOf(facts({ phase: 'ended' })), [{ kind: 'ended', weight: 'good' }]);
});

test('findingsOf names missing members, since when, and whether the run can do without them', () => {
  const met = [
    { peer: ada, isConnected: true, sinceMs: 1 },
    { peer: bo, isConnected: false, sinceMs: 7_000 },
  ];
  const missing = { kind: 'members-missing', peers: [bo], members: 3, sinceMs: 7_000 };
  assert.deepEqual(findingsOf(facts({ connected: 1 }, { met })), [
    { ...missing, weight: 'bad', stops: true, wayOn },
  ]);
  assert.deepEqual(findingsOf(facts({ connected: 1 }, { met, quorum: 2 })), [
    { ...missing, weight: 'notice', stops: false },
  ]);
});

test('findingsOf tells one of two founders since when the other is missing, also after a restart', () => {
  const pair = { members: 2, connected: 0 };
  const missing = { kind: 'members-missing', weight: 'bad', peers: [ada], members: 2, stops: true, wayOn };
  const found = (met: NonNullable<SavedStatus['met']>) => {
    const { saved, ...others } = facts(pair, { met, quorum: 2 });
    const findings = findingsOf({ ...others, saved: { ...(saved as SavedStatus), roster: [self, ada] } });
    return findings.find(({ kind }) => kind === missing.kind);
  };
  assert.deepEqual(found([{ peer: ada, isConnected: false, sinceMs: 7_000 }]), {
    ...missing,
    sinceMs: 7_000,
  });
  assert.deepEqual(found([]), { ...missing, sinceMs: nowMs - 1_000 }, 'as long as no round was certified');
});

test('findingsOf tells of loneliness, silence, rest and closed ports, what is bad first', () => {
  const met = [ada, bo].map((peer) => ({ peer, isConnected: false, sinceMs: 8_000 }));
  const status = {
    connected: 0,
    rests: { reason: 'hours', until: nowMs + 1 },
    surroundings: { reachable: false, tried: [] },
  };
  const certifiedMs = [2, 1].map((hours) => nowMs - hours * 3_600_000);
  assert.deepEqual(findingsOf(facts(status, { met, certifiedMs })), [
    { kind: 'alone', weight: 'bad', sinceMs: 8_000 },
    { kind: 'resting', weight: 'notice', reason: 'hours', untilMs: nowMs + 1 },
    { kind: 'unreachable', weight: 'notice', port: 4_150 },
  ]);
  const slow = [20, 10].map((minutes) => nowMs - minutes * 60_000);
  assert.deepEqual(findingsOf(facts({}, { certifiedMs: slow })), [{ kind: 'well', weight: 'good' }]);
  const silent = [13, 12, 11].map((minutes) => nowMs - minutes * 60_000);
  assert.deepEqual(findingsOf(facts({}, { certifiedMs: silent })), [
    { kind: 'stalled', weight: 'bad', sinceMs: nowMs - 11 * 60_000 },
  ]);
  assert.equal(findingsOf(facts({ stepProgress: 0.4 }, { certifiedMs: silent }))[0].kind, 'well');
});

test('findingsOf knows a peer that does not run from one that has done all', () => {
  assert.deepEqual(findingsOf(facts({}, { isRunning: false })), [
    { kind: 'stopped', weight: 'bad', sinceMs: nowMs - 5_000 },
  ]);
  assert.deepEqual(findingsOf(facts({ phase: 'ended' }, { isRunning: false })), [
    { kind: 'ended', weight: 'good' },
  ]);
});

test('findingsOf tells for a day that a copy of the peer was started, and where', () => {
  const address = '/ip4/203.0.113.7/tcp/4150';
  const hour = 3_600_000;
  const copyOf = (hours: number) => ({ copy: { address, startedMs: 100 * hour - hours * hour } });
  const now = { nowMs: 100 * hour, certifiedMs: [100 * hour] };
  assert.deepEqual(findingsOf(facts(copyOf(23), now)), [
    { kind: 'copied', weight: 'notice', address, sinceMs: 77 * hour },
  ]);
  assert.deepEqual(findingsOf(facts(copyOf(25), now)), [{ kind: 'well', weight: 'good' }]);
});

test('findingsOf knows a peer that catches up from one that nobody can tell what is new', () => {
  const met = [{ peer: ada, isConnected: false, sinceMs: 8_000 }];
  const syncing = { phase: 'syncing', role: 'guest', members: 1, round: 7 };
  assert.deepEqual(findingsOf(facts({ ...syncing, connected: 1 })), [
    { kind: 'catching-up', weight: 'notice', round: 7 },
  ]);
  assert.deepEqual(findingsOf(facts({ ...syncing, connected: 0 }, { met })), [
    { kind: 'alone', weight: 'bad', sinceMs: 8_000 },
  ]);
  assert.deepEqual(findingsOf(facts({ ...syncing, role: 'member', connected: 0 })), [
    { kind: 'starting', weight: 'notice' },
  ]);
});

test('findingsOf reports a peer that is left alone between two runs', () => {
  const kindOf = (members: number) =>
    findingsOf(facts({ phase: 'starting', role: 'guest', connected: 0, members }))[0].kind;
  assert.deepEqual([kindOf(1), kindOf(0)], ['alone', 'starting']);
});

test('findingsOf names who was missing when the peer was stopped, if the run waits for them', () => {
  const met = [
    { peer: ada, isConnected: true, sinceMs: 1 },
    { peer: bo, isConnected: false, sinceMs: 7_000 },
  ];
  const stopped = { kind: 'stopped', weight: 'bad', sinceMs: nowMs - 5_000 };
  const found = (quorum: number) => findingsOf(facts({ connected: 1 }, { met, quorum, isRunning: false }));
  assert.deepEqual(found(3), [
    stopped,
    {
      kind: 'members-missing',
      weight: 'bad',
      peers: [bo],
      members: 3,
      sinceMs: 7_000,
      stops: true,
      wayOn,
    },
  ]);
  assert.deepEqual(found(2), [stopped]);
});

test('findingsOf says that results hold the run, whether its peer runs or not', () => {
  const held = { kind: 'held', weight: 'notice', round: 40 };
  assert.deepEqual(findingsOf(facts({}, { heldSince: 40 })), [held]);
  assert.deepEqual(findingsOf(facts({ phase: 'ended' }, { heldSince: 40 }))[0], held);
  assert.deepEqual(findingsOf(facts({}, { heldSince: 40, isRunning: false })).at(-1), held);
});

const wait = { sinceMs: nowMs - 1_000, deltas: 0, guests: [], relayed: [] };

/** The stall of a run without rounds whose only member is `member`; both peers are connected. */
function stallAtStart(member: PeerId, status: object, more: Partial<Facts> = {}) {
  const role = member === self ? 'member' : 'guest';
  const { saved, ...others } = facts(
    { role, members: 1, round: 0, wait, ...status },
    { quorum: 1, certifiedMs: [], ...more },
  );
  return stallOf(findingsOf({ ...others, saved: { ...(saved as SavedStatus), roster: [member] } }));
}

test('stallOf counts members whose messages are relayed toward the quorum', () => {
  const met = [{ peer: ada, isConnected: true, sinceMs: 1 }];
  const stall = (relayed: readonly PeerId[]) =>
    stallOf(findingsOf(facts({ connected: 1, wait: { ...wait, relayed } }, { met })));
  assert.equal(stall([])?.kind, 'members-missing');
  assert.equal(stall([bo]), undefined);
});

test('stallOf tells an observing founder whom to invite at once, and its guest after a minute', () => {
  const founder = { trains: false, wait: { ...wait, guests: [ada] } };
  assert.deepEqual(stallAtStart(self, founder, { isFounder: true }), {
    kind: 'no-trainer',
    weight: 'bad',
    cause: 'observer',
    sinceMs: wait.sinceMs,
    invite: [ada],
  });
  assert.equal(stallAtStart(ada, { trains: true }), undefined);
  const later = { nowMs: nowMs + 60_000 };
  assert.deepEqual(stallAtStart(ada, { trains: true }, later), {
    kind: 'no-trainer',
    weight: 'notice',
    cause: 'no-deltas',
    sinceMs: wait.sinceMs,
    own: 'guest',
    invite: [self],
  });
  assert.equal(stallAtStart(ada, { trains: true, wait: { ...wait, deltas: 1 } }, later), undefined);
  assert.equal(stallAtStart(self, { trains: true }, later), undefined, 'a slow first round');
});

test('stallOf names the missing peers of a trusted run, with the privacy that they need', () => {
  const privacy = 'epsilon=8';
  const coordinator = (trusted: object) =>
    stallAtStart(self, { trains: false, trusted }, { privacy, nowMs: nowMs + 600_000 });
  assert.deepEqual(coordinator({ minPeers: 3, peersMissing: 2 }), {
    kind: 'too-few-peers',
    weight: 'notice',
    missing: 2,
    minPeers: 3,
    privacy,
  });
  assert.equal(coordinator({ minPeers: 3 }), undefined, 'all train their first round');
});

test('stallOf knows a run whose members are all paused from one that is stuck with their deltas', () => {
  const certifiedMs = [13, 12, 11].map((minutes) => nowMs - minutes * 60_000);
  const paused = { role: 'member', round: 3, trains: true, rests: { reason: 'paused' } };
  const stall = (deltas: number) =>
    stallOf(findingsOf(facts({ ...paused, wait: { ...wait, deltas } }, { certifiedMs })));
  assert.deepEqual(stall(0), {
    kind: 'no-trainer',
    weight: 'bad',
    cause: 'no-deltas',
    sinceMs: wait.sinceMs,
    own: 'paused',
    invite: [],
  });
  assert.equal(stall(2)?.kind, 'stalled');
});

test('findingsOf expects of a volunteer neither all members, an open port nor, in the queue, rounds', () => {
  const kindsOf = (volunteer: object, certifiedMs: number[]): string[] => {
    const surroundings = { reachable: false };
    const status = { role: 'observer', connected: 1, pools: { roundMs: 300_000 }, surroundings, volunteer };
    return findingsOf(facts(status, { met: [], certifiedMs })).map(({ kind }) => kind);
  };
  assert.deepEqual(kindsOf({ state: 'placed' }, [nowMs - 310_000]), ['well']);
  assert.deepEqual(kindsOf({ state: 'placed' }, [1]), ['stalled']);
  assert.deepEqual(kindsOf({ state: 'queued', position: 2, rounds: 9 }, [1]), ['no-place']);
});

test('an excluded peer reads that, and is not advised to go on without the others', () => {
  const surroundings = { tried: [], isolation: 'excluded' };
  const excluded = facts({ members: 2, connected: 0, surroundings }, { met: [] });
  assert.deepEqual(findingsOf(excluded), [{ kind: 'alone', weight: 'bad', isExcluded: true }]);
  assert.equal(stallOf(findingsOf({ ...excluded, isRunning: false })), undefined);
});
