/** Runs with pools: full ones, failing hosts, and floods of identities. */
import { abuses } from './crowd.ts';
import type { Plan } from './plan.ts';
import { calm, type Scenario } from './scenario.ts';

const roundMs = 30_000;
const laptops = { arrival: [100, 5_000], training: [5_000, 60_000], upload: [100, 1_000] } as const;
const crowd = { places: 16, volunteers: [{ ...laptops, count: 12 }] };
const seeds = { sample: 1, nightly: 50 };
const at = (round: number): number => round * roundMs;

const pooled: Scenario = {
  ...calm,
  members: 3,
  guests: [{ atMs: 100 }, { atMs: 200, uninvited: true }],
  rounds: 16,
  training: [5_000, 10_000],
  settings: {
    pools: { roundMs, anonymousShare: 0.2 },
    round: { steps: 5, overlapSteps: 5, graceMs: 5_000, durationMaxMs: 60_000, viewTimeoutMs: 5_000 },
  },
  crowd,
  limitMs: at(100),
};

const badHost = (name: string, about: string, drops: 'offers' | 'entries', idleRoundsMax: number): Plan => ({
  name,
  about,
  scenario: { ...pooled, crowd: { ...crowd, badHosts: [{ peer: 0, fromMs: at(3.5), drops }] } },
  seeds,
  exercises: ['pool ignored'],
  idleRoundsMax,
});

export const pools: readonly Plan[] = [
  {
    name: 'pool-full',
    about: 'ten volunteers take turns in four places',
    scenario: {
      ...pooled,
      members: 1,
      guests: [{ atMs: 4_000, uninvited: true }],
      rounds: 72,
      snapshotEvery: 16,
      crowd: { places: 4, volunteers: [{ ...laptops, count: 9 }] },
    },
    seeds,
    exercises: ['pool turn'],
    turnErrorMax: 3,
    idleRoundsMax: 2,
    mergedPercent: 95,
  },
  {
    name: 'host-dies',
    about: 'a host restarts in the middle of a round, and another dies',
    scenario: {
      ...pooled,
      faults: [
        { kind: 'away', peer: 1, fromMs: at(3.5), untilMs: at(3.6) },
        { kind: 'away', peer: 0, fromMs: at(9.5) },
      ],
    },
    seeds,
    exercises: ['pool unreachable'],
    idleRoundsMax: 3,
    mergedPercent: 80,
  },
  {
    name: 'host-crashes',
    about: 'hosts and volunteers keep crashing, and a host is cut off from the voters',
    scenario: {
      ...pooled,
      rounds: 24,
      faults: [
        { kind: 'crashes', peers: [0, 1], everyEffects: [100, 600], times: 3, down: [100, 5_000] },
        { kind: 'crashes', peers: [3, 4], everyEffects: [20, 100], times: 3, down: [100, 5_000] },
        { kind: 'partition', side: [2], fromMs: at(14), untilMs: at(22) },
      ],
    },
    seeds,
    exercises: ['pool unreachable'],
    mergedPercent: 60,
  },
  // Six uncredited offers (R706), and the move.
  badHost('host-ignores', 'a host accepts deltas and merges none', 'offers', 7),
  badHost('host-hides-blocks', 'a host serves its volunteers no ledger entries', 'entries', 3),
  {
    name: 'crowd-flood',
    about: '10,000 new identities and invalid deltas beside invited volunteers',
    scenario: {
      ...pooled,
      members: 2,
      guests: [{ atMs: 100 }],
      rounds: 8,
      crowd: {
        places: 16,
        volunteers: [
          { ...laptops, count: 4, invited: true },
          { ...laptops, count: 2, invited: true, arrival: [at(3), at(4)] },
        ],
        sybils: [
          ...abuses.map((abuse) => ({ abuse, count: 3, arrival: [at(0.5), at(1)] as const })),
          { abuse: 'greedy', count: 10_000, arrival: [at(2), at(3)] },
        ],
      },
    },
    seeds,
    exercises: ['queue-full', 'no-place', 'too-large', 'malformed', 'too-frequent', 'not-served'].map(
      (reason) => `pool ${reason}`,
    ),
    idleRoundsMax: 1,
    mergedPercent: 90,
    stallMsMax: roundMs + 1_000,
  },
];
