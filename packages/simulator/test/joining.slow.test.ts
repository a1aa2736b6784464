import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { calm, type Scenario } from '@murmuration/simulator';
import type { PeerOutcome } from '../src/outcome.ts';
import { reportsOf, type WatchedLife, watchLives } from './watch-lives.ts';

/** A newcomer begins at the newest checkpoint of two founders, and restarts later. */
const scenario: Scenario = {
  ...calm,
  seed: 'joining',
  members: 2,
  rounds: 60,
  snapshotEvery: 2,
  guests: [{ atMs: 6_000, uninvited: true, checkpoint: true }],
  faults: [{ kind: 'away', peer: 2, fromMs: 18_000, untilMs: 19_000 }],
};

/** The contributions of `author` that were certified in this life. */
const contributionsOf = (life: WatchedLife, author: PeerId): { round: number; baseHeight: number }[] =>
  reportsOf(life)
    .filter((report) => report.kind === 'certified')
    .flatMap(({ height, contributions }) =>
      contributions
        .filter((each) => each.author === author)
        .map(({ baseHeight }) => ({ round: height, baseHeight })),
    );

test('the round loop begins at a checkpoint without the older ledger, and contributes, also after a restart', () => {
  const { lives, peers, performed } = watchLives(scenario);
  assert.deepEqual([performed.checkpoint, lives.length], [1, 4]);
  const [first, again] = lives.slice(2) as [WatchedLife, WatchedLife];
  const newcomer = (peers[2] as PeerOutcome).peer;

  const checkpoint = first.views[0]?.final.height ?? 0;
  assert.ok(checkpoint >= 6, `the checkpoint is at ${checkpoint}`);
  assert.ok(first.effects.some(({ kind }) => kind === 'install'));
  for (const effect of [...first.effects, ...again.effects])
    if (effect.kind === 'sync') assert.ok(effect.fromHeight > checkpoint, `asked for ${effect.fromHeight}`);
  const contributed = contributionsOf(first, newcomer)[0]?.round ?? Number.POSITIVE_INFINITY;
  assert.ok(contributed <= checkpoint + 8, `first in round ${contributed}, after ${checkpoint}`);
  assert.ok(first.views.some(({ phase, final }) => phase === 'running' && final.height >= contributed));

  const [start] = again.events;
  assert.ok(start?.kind === 'start' && start.applied.height >= checkpoint);
  const stopped = first.views.at(-1)?.head.height ?? 0;
  const certified = contributionsOf(again, newcomer);
  assert.ok(
    certified.some(({ baseHeight }) => baseHeight > stopped),
    'it has trained since the restart',
  );
});

/** One founder that certifies about three rounds a second. */
const fastRun: Scenario = {
  ...calm,
  seed: 'fast',
  members: 1,
  rounds: 50,
  training: [300, 350],
  execution: [5, 10],
  guests: [{ atMs: 2_000, uninvited: true }],
  settings: {
    membership: { votersMax: 64, earnedAfter: 1, silentAfter: 8, stallMs: 0 },
    trusted: { earlyStopping: false },
    round: { steps: 5, overlapSteps: 0, graceMs: 10_000, durationMaxMs: 10_000, viewTimeoutMs: 5_000 },
  },
};

const outpaced: Record<string, Partial<Scenario>> = {
  'is far away': { traits: { 1: { slowMs: 500 } } },
  'applies blocks slowly': { traits: { 1: { executeFactor: 80 } } },
  'reaches it through a peer without data': {
    guests: [...fastRun.guests, { atMs: 0, uninvited: true }],
    gossip: { degree: 8 },
    traits: { 1: { slowMs: 500 }, 2: { observes: true, isHub: true } },
  },
};

for (const [name, changes] of Object.entries(outpaced))
  test(`R146 a fast run waits for a newcomer that ${name}`, () => {
    const { lives, peers } = watchLives({ ...fastRun, ...changes });
    const certified = contributionsOf(lives[0] as WatchedLife, (peers[1] as PeerOutcome).peer);
    assert.equal(certified.filter(({ round }) => round > 40).length, 10);
  });

test('R146 a fast run does not wait for a newcomer without data', () => {
  const { finalAtMs } = watchLives({ ...fastRun, traits: { 1: { slowMs: 500, observes: true } } });
  assert.ok(finalAtMs.slice(2).every((atMs, index) => atMs - (finalAtMs[index + 1] as number) < 1_000));
});
