import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor } from '@murmuration/base';
import { createReplica, type DurableRecord, type Effect, readLedgerEntry } from '@murmuration/protocol';
import { expiredRecord } from '../../src/recovery/records.ts';
import { around, type Bus, type BusPeer, createBus, draftOf } from '../harness.ts';

interface SaidVote {
  readonly kind: string;
  readonly body: { readonly choice: string; readonly view: number; readonly voter: string };
}

const votesIn = (effects: readonly Effect[]): readonly SaidVote[] =>
  effects
    .flatMap((effect) => (effect.kind === 'publish' ? (decodeCbor(effect.bytes) as Uint8Array[]) : []))
    .map((bytes) => decodeCbor(bytes) as SaidVote)
    .filter(({ kind }) => kind === 'vote');

/** What a restarted peer says that hears nothing of the voter it is connected to, until every timer has fired. */
function afterRestart(bus: Bus, peer: BusPeer, records: readonly DurableRecord[]): readonly SaidVote[] {
  const replica = createReplica(
    { run: bus.run, runId: bus.runId, self: peer.key.peer, role: 'member', wallMs: 0 },
    peer.key.components,
  );
  const effects = replica.handle({ kind: 'start', records, ledger: [], applied: undefined }, 0);
  const other = bus.peers.find(({ key }) => key.peer !== peer.key.peer) as BusPeer;
  effects.push(...replica.handle({ kind: 'connected', peer: other.key.peer }, 0));
  for (let now = 1_000; now <= 40_000; now += 1_000)
    for (const name of ['startup', 'round', 'view', 'propose', 'rebroadcast'])
      effects.push(...replica.handle({ kind: 'timer', name }, now));
  return votesIn(effects);
}

function recordsOfRound(): {
  readonly bus: Bus;
  readonly peer: BusPeer;
  readonly records: readonly DurableRecord[];
} {
  const bus = createBus({ members: 4 });
  bus.round();
  const peer = bus.peers[1] as BusPeer;
  return { bus, peer, records: [...peer.records.values()] };
}
const only = (records: readonly DurableRecord[], ...prefixes: readonly string[]): DurableRecord[] =>
  records.filter(({ key }) => prefixes.some((prefix) => key.startsWith(prefix)));

test('skip is signed when the view timer fires, also after notarizing', () => {
  const { bus, peer, records } = recordsOfRound();
  const said = afterRestart(bus, peer, only(records, 'contribution/', 'vote/0/0/notarize'));
  const choices = new Set(said.filter(({ body }) => body.view === 0).map(({ body }) => body.choice));
  assert.deepEqual(choices, new Set(['notarize', 'skip']));
});

test('skip is never signed for a view in which finalize was signed before a restart (G8)', () => {
  const { bus, peer, records } = recordsOfRound();
  const said = afterRestart(bus, peer, only(records, 'contribution/', 'vote/0/0/'));
  const choices = new Set(said.filter(({ body }) => body.view === 0).map(({ body }) => body.choice));
  assert.deepEqual(choices, new Set(['notarize', 'finalize']));
});

test('start restores a kept block with its notarization, so that the view goes on where it was', () => {
  const { bus, peer, records } = recordsOfRound();
  const replica = createReplica(
    { run: bus.run, runId: bus.runId, self: peer.key.peer, role: 'member', wallMs: 0 },
    peer.key.components,
  );
  const block = peer.effects.find((effect) => effect.kind === 'apply');
  assert.ok(block?.kind === 'apply');
  const { id, height } = block.block;
  const applied = { block: id, height };
  replica.handle({ kind: 'start', records, ledger: [], applied, undoable: [applied] }, 0);
  assert.deepEqual(replica.view.head, applied);
  assert.equal(replica.view.final.height, 0);
  assert.equal(replica.view.view, 1);
});

test('start applies final blocks that the engine lacks, and settles those that it has not settled', () => {
  const { bus, peer, records } = recordsOfRound();
  const replica = createReplica(
    { run: bus.run, runId: bus.runId, self: peer.key.peer, role: 'member', wallMs: 0 },
    peer.key.components,
  );
  const [entry] = peer.ledger;
  assert.ok(entry);
  const effects = replica.handle({ kind: 'start', records, ledger: [entry], applied: undefined }, 0);
  assert.equal(effects.filter(({ kind }) => kind === 'fetch').length, 3);
  assert.equal(replica.view.phase, 'syncing');
  const block = peer.effects.find((effect) => effect.kind === 'apply');
  assert.ok(block?.kind === 'apply');
  const applied = { block: block.block.id, height: 1 };
  const again = createReplica(
    { run: bus.run, runId: bus.runId, self: peer.key.peer, role: 'member', wallMs: 0 },
    peer.key.components,
  );
  const settled = again.handle({ kind: 'start', records, ledger: [entry], applied, undoable: [applied] }, 0);
  assert.deepEqual(
    settled
      .filter(({ kind }) => kind === 'settle')
      .map((effect) => effect.kind === 'settle' && effect.applied),
    [true],
  );
  assert.equal(again.view.final.height, 1);
});

/** A run of four with a snapshot at every sixteenth round. No state arrives while `isSlow` says so. */
function withSlowStates() {
  const isSlow = { value: true };
  const create = around(
    (_, handle) => (event, now) =>
      handle(event, now).filter(({ kind }) => kind !== 'install' || !isSlow.value),
  );
  const bus = createBus({ members: 4, run: { rounds: 60, snapshotEvery: 16 }, create });
  const [peer] = bus.peers as [BusPeer];
  const rounds = (count: number): void => {
    for (let round = 0; round < count; round++) {
      bus.round();
      bus.wait(2_000);
    }
  };
  return { bus, peer, isSlow, rounds };
}

test('start tells the engine again of what expired with a recovery (G4)', () => {
  const { bus, peer, records } = recordsOfRound();
  const kept = [...only(records, 'contribution/'), expiredRecord(1, [1], bus.run.rounds + 1)];
  const expired = peer.restart({ records: kept, ledger: [] }).filter(({ kind }) => kind === 'expire');
  assert.equal(expired.length, 1);
  assert.deepEqual(peer.replica.view.waiting, []);
});

test('contributed brings no second count of work that the state on its way has in it (G4)', () => {
  const { bus, peer, isSlow, rounds } = withSlowStates();
  rounds(1);
  const applied = peer.replica.view.head;
  const draft = draftOf(peer, 77);
  peer.handle({ kind: 'contributed', draft });
  bus.flow();
  bus.drops = (from, to) => from === peer || to === peer;
  rounds(34);
  assert.deepEqual(peer.replica.view.head, applied);
  bus.drops = () => false;
  bus.wait(60_000);
  assert.equal(peer.replica.view.phase, 'syncing');
  const from = peer.effects.length;
  peer.restart({ applied });
  assert.ok(peer.replica.view.waiting.every(({ blob }) => blob !== draft.blob));
  peer.handle({ kind: 'contributed', draft });
  isSlow.value = false;
  bus.flow();
  bus.wait(20_000);
  const later = peer.effects.slice(from);
  assert.deepEqual(
    later.filter(({ kind }) => kind === 'expire'),
    [],
  );
  const installs = later.flatMap((effect) => (effect.kind === 'install' ? [effect] : []));
  assert.deepEqual(
    installs.map(({ height, own }) => [height, own.map(({ blob }) => blob)]),
    [[32, [draft.blob]]],
  );
  rounds(1);
  const contributed = peer.ledger.flatMap(({ bytes }) => readLedgerEntry(bytes, bus.runId).contributions);
  assert.equal(contributed.filter(({ blob }) => blob === draft.blob).length, 1);
  assert.equal(peer.replica.view.phase, 'running');
});

test('skipToSnapshot knows all own work in the blocks before the state, however often it is asked for (G4)', () => {
  const { bus, peer, isSlow, rounds } = withSlowStates();
  const early = draftOf(peer, 77);
  bus.drops = (from) => from === peer;
  peer.handle({ kind: 'contributed', draft: early });
  rounds(1);
  bus.wait(5_000);
  bus.drops = () => false;
  const late = draftOf(peer, 78);
  peer.handle({ kind: 'contributed', draft: late });
  bus.flow();
  assert.equal(peer.replica.view.head.height, 1);
  for (let time = 0; time < 2; time++) {
    bus.drops = (from, to) => from === peer || to === peer;
    rounds(18);
    bus.drops = () => false;
    bus.wait(70_000);
  }
  const again = [early, late].flatMap((draft) => peer.handle({ kind: 'contributed', draft }));
  assert.ok(again.every(({ kind }) => kind !== 'expire' && kind !== 'persist'));
  isSlow.value = false;
  bus.wait(70_000);
  const install = peer.effects.findLast((effect) => effect.kind === 'install');
  assert.equal(install?.height, 32);
  assert.deepEqual(new Set(install.own.map(({ blob }) => blob)), new Set([early.blob, late.blob]));
});

for (const members of [1, 3])
  test(`R365: pending contributions of ${members} crashed peers are certified after a long replay`, () => {
    const bus = createBus({ members, run: { rounds: 60 } });
    for (let round = 0; round < 20; round++) bus.round();
    for (const peer of bus.peers) peer.contribute();
    const applied = { block: readLedgerEntry(bus.peers[0].ledger[0].bytes, bus.runId).id, height: 1 };
    for (const peer of bus.peers) peer.restart({ applied });
    bus.flow();
    bus.wait(60_000);
    for (const { replica } of bus.peers)
      assert.deepEqual([replica.view.final.height, replica.view.mayContribute], [21, true]);
  });
