import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runIdOf } from '@murmuration/base';
import { createAudit, type Effect, type Replica } from '@murmuration/protocol';
import { calm, type Scenario, simulate } from '@murmuration/simulator';
import { createKeys } from '../src/keys.ts';
import { runOf } from '../src/run.ts';

/** Two of four founders run alone until a third one returns. */
const scenario: Scenario = {
  ...calm,
  seed: 'survivors',
  rounds: 24,
  training: [2_000, 3_000],
  settings: { membership: { votersMax: 64, earnedAfter: 0, silentAfter: 0, stallMs: 4_000 } },
  faults: [
    { kind: 'away', peer: 2, fromMs: 10, untilMs: 50_000 },
    { kind: 'away', peer: 3, fromMs: 10 },
  ],
};

/** What one replica did, and the highest head that it had before any block was final. */
interface Watched {
  readonly effects: Effect[];
  provisional: number;
}

const statesOf = ({ effects }: Watched): string[] =>
  effects.flatMap((effect) =>
    effect.kind === 'report' && effect.report.kind === 'recovery' ? effect.report.state : [],
  );

test('the round loop goes on provisionally without a quorum, and who comes back makes it regular (G7)', () => {
  const lives: Watched[] = [];
  const watch = (replica: Replica): Replica => {
    const watched: Watched = { effects: [], provisional: 0 };
    lives.push(watched);
    return {
      handle(event, now) {
        const effects = replica.handle(event, now);
        watched.effects.push(...effects);
        const { final, head, recovery } = replica.view;
        if (recovery && final.height === 0) watched.provisional = head.height;
        return effects;
      },
      get view() {
        return replica.view;
      },
    };
  };
  const { problems, peers } = simulate(scenario, { mutant: { name: 'watched', breaks: '', replica: watch } });
  assert.deepEqual(problems, []);

  for (const survivor of lives.slice(0, 2)) {
    assert.match(statesOf(survivor).join(), /^opened,(adopted|abandoned)/);
    assert.ok(survivor.provisional >= 6, `${survivor.provisional} provisional blocks`);
    for (const { height } of peers.slice(0, 3)) assert.ok(height > survivor.provisional);
  }

  const keys = createKeys(scenario.seed);
  const run = runOf(scenario, keys);
  const audit = createAudit({ run, runId: runIdOf(run) }, keys.componentsOf(keys.idOf(2)));
  const returned = lives.at(-1) as Watched;
  const taken = returned.effects.flatMap((effect) =>
    effect.kind === 'settle' ? audit.take(effect.entry.bytes) : [],
  );
  assert.deepEqual(
    taken.map(({ fault }) => fault),
    Array.from({ length: scenario.rounds }, () => undefined),
  );
  assert.deepEqual(
    taken
      .flatMap(({ audited }) => audited?.opening ?? [])
      .map(({ height, authority, signers }) => [height, authority, signers.toSorted()]),
    [[0, 'survivors', [keys.idOf(0), keys.idOf(1)].sort()]],
  );
});
