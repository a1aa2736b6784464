import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { calm, type PeerOutcome, type Scenario } from '@murmuration/simulator';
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
