import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PeerId, runIdOf } from '@murmuration/base';
import { createAudit, readLedgerEntry } from '@murmuration/protocol';
import { calm, type Scenario } from '@murmuration/simulator';
import { createKeys } from '../src/keys.ts';
import { runOf } from '../src/run.ts';
import { reportsOf, type WatchedLife, watchLives } from './watch-lives.ts';

const stalling: Scenario = {
  ...calm,
  rounds: 24,
  training: [2_000, 3_000],
  settings: { membership: { votersMax: 64, earnedAfter: 0, silentAfter: 0, stallMs: 4_000 } },
};

const statesOf = (life: WatchedLife): string[] =>
  reportsOf(life).flatMap((report) => (report.kind === 'recovery' ? report.state : []));

/** The newest head that a recovery had before any block was final. */
const provisionalHeightOf = ({ views }: WatchedLife): number =>
  views.findLast(({ recovery, final }) => recovery && final.height === 0)?.head.height ?? 0;

const ledgerOf = ({ effects }: WatchedLife): Uint8Array[] =>
  effects.flatMap((effect) => (effect.kind === 'settle' ? [effect.entry.bytes] : []));

/** Asserts that an audit accepts every round of a ledger; returns the height, authority and signers of its openings. */
function auditOpenings(scenario: Scenario, ledger: readonly Uint8Array[]): [number, string, PeerId[]][] {
  const keys = createKeys(scenario.seed);
  const run = runOf(scenario, keys);
  const audit = createAudit({ run, runId: runIdOf(run) }, keys.componentsOf(keys.idOf(2)));
  const taken = ledger.flatMap((bytes) => audit.take(bytes));
  assert.deepEqual(
    taken.map(({ fault }) => fault),
    Array.from({ length: scenario.rounds }, () => undefined),
  );
  return taken
    .flatMap(({ audited }) => audited?.opening ?? [])
    .map(({ height, authority, signers }) => [height, authority, signers.toSorted()]);
}

test('the round loop goes on provisionally without a quorum, and who comes back makes it regular (G7)', () => {
  const scenario: Scenario = {
    ...stalling,
    seed: 'survivors',
    faults: [
      { kind: 'away', peer: 2, fromMs: 10, untilMs: 50_000 },
      { kind: 'away', peer: 3, fromMs: 10 },
    ],
  };
  const { lives, peers } = watchLives(scenario);

  for (const survivor of lives.slice(0, 2)) {
    const provisional = provisionalHeightOf(survivor);
    assert.match(statesOf(survivor).join(), /^opened,(adopted|abandoned)/);
    assert.ok(provisional >= 6, `${provisional} provisional blocks`);
    for (const { height } of peers.slice(0, 3)) assert.ok(height > provisional);
  }

  const survivors = peers.slice(0, 2).map(({ peer }) => peer);
  assert.deepEqual(auditOpenings(scenario, ledgerOf(lives.at(-1) as WatchedLife)), [
    [0, 'survivors', survivors.sort()],
  ]);
});

// With the second seed, the others adopt the recovery below a block that only its carrier knows as final (R452).
for (const seed of ['halves 1', 'halves 2'])
  test(`both halves of a run continue provisionally, and come to one ledger (G7): ${seed}`, () => {
    const scenario: Scenario = {
      ...stalling,
      seed,
      faults: [
        { kind: 'partition', side: [0, 1], fromMs: 0, untilMs: 40_500 },
        { kind: 'away', peer: 2, fromMs: 40_000, untilMs: 41_000 },
        { kind: 'away', peer: 3, fromMs: 40_000, untilMs: 42_000 },
      ],
    };
    const { lives, peers } = watchLives(scenario);
    assert.equal(lives.length, 6);

    for (const life of lives.slice(0, 4)) {
      assert.equal(statesOf(life)[0], 'opened');
      assert.ok(provisionalHeightOf(life) >= 3, 'what survivors certify is provisional');
    }
    for (const stopped of lives.slice(2, 4)) assert.equal(stopped.views.at(-1)?.final.height, 0);

    const together = [...lives.slice(0, 2), ...lives.slice(4)];
    for (const life of together.slice(0, 2)) assert.match(statesOf(life).join(), /adopted|abandoned/);
    for (const { views } of together)
      assert.ok(views.some(({ phase, final }) => phase === 'running' && final.height >= 6));

    const ledgers = together.map(ledgerOf);
    const [opening, ...others] = auditOpenings(scenario, ledgers[0] ?? []);
    const [height, authority, signers = []] = opening ?? [];
    assert.deepEqual([height, authority, others.length], [0, 'survivors', 0]);
    const ids = peers.map(({ peer }) => peer);
    const halves = [ids.slice(0, 2), ids.slice(2)].map((half) => half.sort().join());
    assert.ok(halves.includes(signers.join()), `signed by ${signers.join()}`);
    for (const life of together.filter((_, index) => !signers.includes(ids[index] as PeerId)))
      assert.ok(statesOf(life).includes('abandoned'), 'the other half gave up its own recovery');

    const runId = runIdOf(runOf(scenario, createKeys(scenario.seed)));
    const chains = ledgers.map((ledger) => ledger.map((bytes) => readLedgerEntry(bytes, runId).id));
    for (const chain of chains) assert.deepEqual(chain, chains[0]);
  });
