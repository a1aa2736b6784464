import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor, encodeCbor, runDigest } from '@murmuration/base';
import {
  checkShareProof,
  createAudit,
  createOpening,
  type DurableRecord,
  firstEntryOf,
  LedgerProver,
  openCheckpoint,
  type Report,
  readLedgerEntry,
  signOpening,
} from '@murmuration/protocol';
import { decodeState } from '../src/ledger/state-bytes.ts';
import { encodeEnding } from '../src/statements/ending.ts';
import { encodeMessage } from '../src/statements/statement.ts';
import { type Bus, type BusPeer, createBus, createKey } from './harness.ts';

function rounds(bus: Bus, count: number): void {
  for (let round = 0; round < count; round++) {
    bus.round();
    bus.wait(2_000);
  }
}

const peer = (bus: Bus, index: number): BusPeer => bus.peers[index] as BusPeer;
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const reportsOf = ({ effects }: BusPeer): Report[] =>
  effects.flatMap((effect) => (effect.kind === 'report' ? [effect.report] : []));
const endsOf = (one: BusPeer): number[] =>
  reportsOf(one).flatMap((report) => (report.kind === 'ended' ? [report.height] : []));

/** As the operator of a founder does by `murmur extend`. */
function ask(bus: Bus, founder: number, end: number): void {
  const { replica } = peer(bus, founder);
  peer(bus, founder).handle({ kind: 'end', rounds: end, number: replica.view.end.number });
  bus.flow();
}

function assertEnded(bus: Bus, height: number): void {
  for (const { replica } of bus.peers) {
    assert.equal(replica.view.phase, 'ended');
    assert.equal(replica.view.final.height, height);
  }
  assert.equal(new Set(bus.peers.map(({ replica }) => hex(replica.view.final.stateRoot))).size, 1);
}

/** What somebody finds who reads the ledger from its first block on. */
function auditOf(bus: Bus, { ledger }: BusPeer) {
  const audit = createAudit({ run: bus.run, runId: bus.runId }, createKey(1).components);
  const changes = ledger.flatMap(({ bytes }) => {
    const { audited, fault } = audit.take(bytes);
    assert.equal(fault, undefined);
    return audited?.changes ?? [];
  });
  return { ...audit.final, changes };
}

test('a founder lets a run go on before its end (R110)', () => {
  const bus = createBus({ members: 4, run: { rounds: 5 } });
  rounds(bus, 2);
  ask(bus, 1, 9);
  rounds(bus, 12);
  assertEnded(bus, 9);
  const { view } = peer(bus, 0).replica;
  assert.equal(view.end.rounds, 9);
  assert.deepEqual(endsOf(peer(bus, 3)), [9], 'it never ended at 5');
  const { block, rounds: end, changes } = auditOf(bus, peer(bus, 2));
  assert.deepEqual([block.height, end], [9, 9]);
  assert.deepEqual(changes, [{ kind: 'end', peer: peer(bus, 1).key.peer, rounds: 9 }]);
});

test('a run that has ended goes on by an empty block, and ends again (R391)', () => {
  const bus = createBus({ members: 4, run: { rounds: 3 } });
  rounds(bus, 5);
  assertEnded(bus, 3);
  bus.wait(3_600_000);
  ask(bus, 0, 8);
  bus.wait(5_000);
  const opened = readLedgerEntry((peer(bus, 3).ledger[3] as { bytes: Uint8Array }).bytes, bus.runId);
  assert.equal(opened.height, 4);
  assert.equal(peer(bus, 2).replica.view.phase, 'running');
  rounds(bus, 8);
  assertEnded(bus, 8);
  assert.deepEqual(endsOf(peer(bus, 2)), [3, 8]);
  assert.equal(auditOf(bus, peer(bus, 1)).block.height, 8);
});

test('a run of one goes on alone', () => {
  const bus = createBus({ members: 1, run: { rounds: 2 } });
  rounds(bus, 3);
  assertEnded(bus, 2);
  ask(bus, 0, 5);
  rounds(bus, 6);
  assertEnded(bus, 5);
});

test('a founder lets a run end earlier, and later on again', () => {
  const bus = createBus({ members: 3, run: { rounds: 500 } });
  rounds(bus, 3);
  const { height } = peer(bus, 0).replica.view.final;
  ask(bus, 2, height + 3);
  rounds(bus, 8);
  assertEnded(bus, height + 3);
  ask(bus, 1, height + 7);
  rounds(bus, 8);
  assertEnded(bus, height + 7);
  assert.equal(peer(bus, 0).replica.view.end.number, 2);
});

test('the end moves once as many founders say the same as invitations need', () => {
  const bus = createBus({ members: 4, run: { rounds: 4, invitationSignatures: 3 } });
  rounds(bus, 1);
  ask(bus, 0, 20);
  ask(bus, 0, 9);
  rounds(bus, 5);
  assertEnded(bus, 4);
  ask(bus, 1, 9);
  bus.wait(60_000);
  assertEnded(bus, 4);
  const numbers = peer(bus, 3).replica.view.endings.map(({ number, rounds: end }) => [number, end]);
  assert.deepEqual(numbers, [
    [2, 9],
    [2, 9],
  ]);
  ask(bus, 2, 9);
  rounds(bus, 7);
  assertEnded(bus, 9);
  assert.deepEqual(peer(bus, 3).replica.view.endings, []);
});

test('a member that slept through an extension follows, and one whose restart finds the old end', () => {
  const bus = createBus({ members: 4, run: { rounds: 3, snapshotEvery: 4 } });
  rounds(bus, 4);
  assertEnded(bus, 3);
  const sleeper = peer(bus, 3);
  bus.drops = (from, to) => from === sleeper || to === sleeper;
  ask(bus, 0, 12);
  rounds(bus, 12);
  assert.equal(sleeper.replica.view.final.height, 3);
  bus.drops = () => false;
  sleeper.restart();
  bus.wait(60_000);
  assertEnded(bus, 12);
});

test('newcomers begin at a checkpoint above the end that the settings name, and shares are proven there', () => {
  const bus = createBus({ members: 3, run: { rounds: 6, snapshotEvery: 4 } });
  rounds(bus, 2);
  ask(bus, 0, 14);
  rounds(bus, 16);
  assertEnded(bus, 14);
  const { run, runId } = bus;
  const [{ ledger, states, key }] = bus.peers as [BusPeer];
  const { id } = readLedgerEntry((ledger[11] as { bytes: Uint8Array }).bytes, runId);
  const checkpoint = { height: 12, block: id };
  const entries = ledger.slice(firstEntryOf(run, checkpoint) - 1);
  const state = states.get(12) as Uint8Array;
  assert.equal(decodeState(state).end?.rounds, 14);
  const base = openCheckpoint({ run, runId, checkpoint, entries, state }, key.components);
  const forged = encodeCbor({ ...(decodeCbor(state) as object), end: { rounds: 99, number: 1, height: 3 } });
  assert.throws(() => openCheckpoint({ run, runId, checkpoint, entries, state: forged }, key.components), {
    code: 'bad-checkpoint',
  });
  const newcomer = bus.join(9, base);
  bus.wait(60_000);
  assert.equal(newcomer.replica.view.final.height, 14);
  assert.equal(newcomer.replica.view.phase, 'ended');
  const prover = new LedgerProver({ run, runId }, key.components);
  for (const entry of ledger) assert.equal(prover.take(entry.bytes), undefined);
  const share = checkShareProof(prover.prove(key.peer), key.components);
  assert.deepEqual([share.height, hex(share.stateRoot)], [14, hex(newcomer.replica.view.final.stateRoot)]);
});

test('who is no founder, forges or repeats moves no end (R64 to R66)', () => {
  const bus = createBus({ members: 3, guests: 1, run: { rounds: 400 } });
  rounds(bus, 2);
  const [first, second, third, guest] = bus.peers as [BusPeer, BusPeer, BusPeer, BusPeer];
  const run = runDigest(bus.runId);
  const say = (number: number, end: number, founder: BusPeer, signer = founder): Uint8Array =>
    encodeMessage([encodeEnding({ run, number, rounds: end }, founder.key.peer, signer.key.components.sign)]);
  const verdictOn = (bytes: Uint8Array): string => {
    const [verdict] = first.handle({ kind: 'message', from: second.key.peer, bytes });
    assert.equal(verdict?.kind, 'verdict');
    return `${verdict.verdict} ${/R\d+/.exec(verdict.reason) ?? ''}`.trim();
  };
  assert.equal(verdictOn(say(1, 50, guest)), 'reject R64');
  assert.equal(verdictOn(say(1, 50, second, third)), 'reject R66');
  assert.equal(verdictOn(say(65, 50, second)), 'ignore R65', 'numbers are not to be used up');
  assert.equal(verdictOn(say(1, 3, second)), 'ignore R65', 'the next block is that of height 3');
  const old = say(1, 50, second);
  assert.equal(verdictOn(old), 'accept');
  assert.equal(verdictOn(old), 'ignore R65');
  rounds(bus, 2);
  assert.equal(third.replica.view.end.rounds, 50);
  ask(bus, 2, 70);
  rounds(bus, 2);
  assert.equal(verdictOn(old), 'ignore R65', 'a word that was taken does not count again');
  assert.equal(first.replica.view.end.rounds, 70);
  guest.handle({ kind: 'end', rounds: 90, number: 2 });
  rounds(bus, 2);
  assert.equal(first.replica.view.end.rounds, 70);
});

test('founders reopen a run that has ended and lost its quorum, and let it go on', () => {
  const bus = createBus({ members: 4, run: { rounds: 3 } });
  rounds(bus, 4);
  assertEnded(bus, 3);
  const [first, second, third, fourth] = bus.peers as [BusPeer, BusPeer, BusPeer, BusPeer];
  const gone = new Set([third, fourth]);
  bus.drops = (from, to) => gone.has(from) || gone.has(to);
  ask(bus, 0, 9);
  bus.wait(3_600_000);
  assert.equal(first.replica.view.final.height, 3, 'two of four are no quorum');
  assert.equal(first.replica.view.recovery, undefined);
  const { final, opens, rekeys } = first.replica.view;
  const unsigned = createOpening({
    ...{ runId: bus.runId, fork: final.block, height: 3, ...opens, attempt: 0, rekeys },
    listed: [first.key.peer, second.key.peer],
    authority: 'founders',
  });
  const opening = [first, second, third].reduce(
    (bytes, { key }) => signOpening(bytes, key.peer, key.components.sign),
    unsigned,
  );
  first.handle({ kind: 'opening', opening });
  bus.wait(20_000);
  rounds(bus, 8);
  for (const { replica } of [first, second]) {
    assert.deepEqual([replica.view.phase, replica.view.final.height], ['ended', 9]);
    assert.equal(replica.view.members.length, 2);
  }
  assert.equal(auditOf(bus, second).block.height, 9);
});

test('what was asked for another end than the present one is void', () => {
  const bus = createBus({ members: 2, run: { rounds: 30 } });
  rounds(bus, 1);
  ask(bus, 0, 40);
  rounds(bus, 2);
  peer(bus, 1).handle({ kind: 'end', rounds: 35, number: 0 });
  rounds(bus, 3);
  assert.equal(peer(bus, 0).replica.view.end.rounds, 40);
});

test('a run that goes on forgets nothing that earlier versions kept until its end', () => {
  const bus = createBus({ members: 2, run: { rounds: 3 } });
  rounds(bus, 5);
  assertEnded(bus, 3);
  const [first] = bus.peers as [BusPeer];
  const lasting = /^(life|contribution\/\d+)$/;
  const asBefore = ({ key, height, bytes }: DurableRecord): DurableRecord => ({
    key,
    height: lasting.test(key) ? 4 : height,
    bytes,
  });
  const records = [...first.records.values()].map(asBefore);
  first.restart({ records });
  const kept = (first as unknown as { durable: Map<string, DurableRecord> }).durable;
  const before = [...kept.keys()].filter((key) => lasting.test(key));
  assert.ok(before.length >= 3, before.join());
  ask(bus, 1, 9);
  bus.wait(10_000);
  rounds(bus, 8);
  assertEnded(bus, 9);
  assert.deepEqual(
    before.filter((key) => !kept.has(key)),
    [],
  );
});
