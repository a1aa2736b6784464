import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { calm, type Scenario } from '@murmuration/simulator';
import { type WatchedLife, watchLives } from './watch-lives.ts';

const roundMs = 15_000;
const roomy: Scenario = {
  ...calm,
  members: 1,
  guests: [{ atMs: 0, uninvited: true }],
  rounds: 100,
  training: [roundMs, roundMs],
  limitMs: 200 * roundMs,
  settings: {
    round: { steps: 5, overlapSteps: 5, graceMs: 5_000, durationMaxMs: 60_000, viewTimeoutMs: 10_000 },
    membership: { votersMax: 64, earnedAfter: 0, silentAfter: 64, stallMs: 0 },
  },
};
const full: Scenario = {
  ...roomy,
  guests: [0, 5 * roundMs].map((atMs) => ({ atMs, uninvited: true })),
  settings: { ...roomy.settings, aggregation: { ...exampleRun.aggregation, contributionsMax: 2 } },
};

const basesOf = ({ events }: WatchedLife): number[] =>
  events.flatMap((event) => (event.kind === 'contributed' ? event.draft.baseHeight : []));

function lastGuest(scenario: Scenario) {
  const { lives } = watchLives(scenario);
  const bases = basesOf(lives.at(-1) as WatchedLife);
  const pauses = bases.map((base, at) => base - (bases[at - 1] ?? base)).filter((rounds) => rounds > 4);
  return { bases, pauses };
}

for (const [name, scenario] of Object.entries({
  'for which blocks have no room': full,
  'whose deltas arrive too late': { ...roomy, traits: { 1: { uplinkBytesPerSecond: 1 } } },
}))
  test(`a guest ${name} pauses for growing intervals`, () => {
    const { bases, pauses } = lastGuest(scenario);
    assert.ok(bases.length < 30 && pauses.length >= 2 && pauses[1] >= 2 * pauses[0], `${bases}`);
  });

test('a paused guest resumes when blocks have room, and keeps training', () => {
  const { bases } = lastGuest({ ...full, faults: [{ kind: 'away', peer: 1, fromMs: 75 * roundMs }] });
  assert.ok(bases.length < 50 && bases.filter((base) => base >= 85).length >= 14, `${bases}`);
});
