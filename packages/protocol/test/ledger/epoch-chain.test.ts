import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EpochChain, EpochSteps, encodeState, storedBase } from '../../src/index.ts';
import { createRegular, replicaOf } from '../../src/replica.ts';
import { forgeEntry, reopenLedger, writeLedger } from '../ledgers.ts';

const written = writeLedger();
const { run, keys } = written;
const { components } = keys[0];

function read(ledger: readonly Uint8Array[]) {
  const steps: Uint8Array[] = [];
  const walk = new EpochSteps(written, components, (step) => steps.push(step));
  for (const entry of ledger) assert.equal(walk.take(entry), undefined);
  const { state, next, block } = walk.newest.record;
  const entries = ledger.map((bytes, index) => ({ height: index + 1, bytes })).slice(-run.lateHeights);
  return { steps, entries, state, known: { height: block.height, opened: next.opened } };
}

function open({ steps, entries, state }: ReturnType<typeof read>, known?): Uint8Array {
  const chain = new EpochChain(written, components, known);
  for (const step of steps) chain.pass(step);
  return chain.open(entries, encodeState(state));
}

const whole = read(written.entries);

test('R327: EpochChain arrives at the base that the whole ledger gives', () => {
  const stored = { entries: () => whole.entries, state: () => encodeState(whole.state) };
  assert.deepEqual(open(whole), storedBase(written, stored, written.entries.length, components.hash));
});

test('R327: EpochChain refuses a missing epoch, a minority and another state', () => {
  const last = whole.entries.at(-1);
  const bytes = forgeEntry(written, last.bytes, [0], {}, whole.state.voters);
  for (const change of [
    { steps: whole.steps.slice(1) },
    { steps: whole.steps.slice(0, -1) },
    { steps: [Uint8Array.of(255)] },
    { entries: whole.entries.with(-1, { ...last, bytes }) },
    { state: { ...whole.state, tokens: 1 } },
  ])
    assert.throws(() => open({ ...whole, ...change }), { name: 'ProtocolError' });
});

test("R327: EpochChain refuses a history that branches off below the reader's final block", () => {
  const reopened = read(reopenLedger(written, 2, run.founders));
  const knownAt = (height: number) => read(written.entries.slice(0, height)).known;
  assert.ok(open(reopened, knownAt(2)));
  for (const known of [knownAt(3), whole.known])
    assert.throws(() => open(reopened, known), /does not follow/);
});

test('R367: storedBase gives nothing for a damaged state', () => {
  for (const state of [Uint8Array.of(1), encodeState({ ...whole.state, tokens: 1 })]) {
    const stored = { entries: () => whole.entries, state: () => state };
    assert.equal(storedBase(written, stored, written.entries.length, components.hash), undefined);
  }
});

/** The first founder, restarted from the base at height 8. */
function restarted(applied?: { readonly block: string; readonly height: number }) {
  const { entries, state } = read(written.entries.slice(0, 8));
  const base = storedBase(
    written,
    { entries: () => entries, state: () => encodeState(state) },
    8,
    components.hash,
  );
  const [{ key, records, ledger }] = written.peers;
  const machine = createRegular({ ...written, self: key.peer, role: 'member', wallMs: 0, base }, components);
  const start = { kind: 'start', records: [...records.values()], ledger: ledger.slice(8), applied };
  const effects = replicaOf(machine).handle(start, 0);
  return { machine, expired: effects.filter(({ kind }) => kind === 'expire') };
}

test('R367: own work below the base does not expire at a restart', () => {
  assert.deepEqual(restarted(written.peers[0].replica.view.final).expired, []);
});

test('R327: own work below the base leaves the local parameters of an engine that skips', () => {
  const { machine, expired } = restarted();
  assert.deepEqual(expired, []);
  assert.ok(machine.chain.installing.own.length >= 8);
});
