/** Founders without data. */
import type { Plan } from './plan.ts';
import { calm, type Scenario } from './scenario.ts';

const observes = { observes: true } as const;

/** Three sites that join far apart: the first one alone would finish the run before the second is there. */
const consortium: Scenario = {
  ...calm,
  members: 1,
  rounds: 20,
  loss: 0.02,
  guests: [0, 40_000, 80_000].map((atMs) => ({ atMs, uninvited: true })),
  traits: { 0: observes },
  settings: {
    membership: { votersMax: 64, earnedAfter: 1, silentAfter: 4, stallMs: 0 },
    trusted: { earlyStopping: false, minPeers: 3 },
    round: { steps: 5, overlapSteps: 0, graceMs: 5_000, durationMaxMs: 5_000, viewTimeoutMs: 1_500 },
  },
};

export const coordinators: readonly Plan[] = [
  {
    name: 'consortium',
    about: 'three sites reach only a founder without data, which waits; one leaves',
    scenario: {
      ...consortium,
      gossip: { degree: 8 },
      traits: { 0: { ...observes, isHub: true } },
      faults: [{ kind: 'away', peer: 1, fromMs: 88_000 }],
    },
    seeds: { sample: 3, nightly: 200 },
    exercises: ['report admitted'],
    membersAtEnd: 3,
  },
  {
    name: 'coordinator-away',
    about: 'a founder without data restarts early, loses its seat, and gets it back',
    scenario: {
      ...consortium,
      rounds: 40,
      faults: [
        { kind: 'away', peer: 0, fromMs: 50_000, untilMs: 60_000 },
        { kind: 'away', peer: 0, fromMs: 86_000, untilMs: 105_000 },
      ],
    },
    seeds: { sample: 2, nightly: 200 },
    exercises: ['sync', 'report retired'],
    membersAtEnd: 3,
  },
  ...([1, 3] as const).map(
    (members): Plan => ({
      name: `observing-founders-${members}`,
      about: 'no founder has data, and an empty block admits the first invited member',
      scenario: {
        ...calm,
        members,
        loss: 0.02,
        guests: [{ atMs: 0, uninvited: true }, { atMs: 20_000 }],
        traits: Object.fromEntries(Array.from({ length: members }, (_, founder) => [founder, observes])),
      },
      seeds: { sample: 3, nightly: 200 },
      exercises: ['report admitted'],
      membersAtEnd: members + 1,
    }),
  ),
];
