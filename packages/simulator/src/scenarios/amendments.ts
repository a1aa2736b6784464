/** Founders sign successor runs. */
import type { Plan } from './plan.ts';
import { calm, type Fault } from './scenario.ts';
import { friends } from './time-zones.ts';

const seeds = { sample: 2, nightly: 200 };

export const amendments: readonly Plan[] = [
  {
    name: 'amend-crashes',
    about: 'peers crash again and again during three amendments; one misses all',
    scenario: {
      ...calm,
      rounds: 24,
      snapshotEvery: 4,
      limitMs: 200_000,
      faults: [
        ...[2_000, 6_000, 10_000].map((atMs): Fault => ({ kind: 'amendment', atMs, signers: [0, 1, 2] })),
        { kind: 'crashes', peers: [0, 1, 2], everyEffects: [1, 120], times: 8, down: [10, 400] },
        { kind: 'away', peer: 3, fromMs: 1_500, untilMs: 60_000 },
      ],
    },
    seeds,
    exercises: ['install'],
    moves: 3 * 4,
  },
  {
    name: 'amend-rivals',
    about: 'one founder, replaced founders and most members sign in vain',
    scenario: {
      ...calm,
      rounds: 16,
      guests: [{ atMs: 0 }],
      faults: [
        { kind: 'amendment', atMs: 2_000, signers: [3], newFounders: [3] },
        { kind: 'amendment', atMs: 3_000, signers: [0, 1, 2], newFounders: [0] },
        { kind: 'amendment', atMs: 7_000, signers: [1, 2, 3, 4], newFounders: [1] },
      ],
    },
    seeds,
    exercises: ['move'],
    moves: 5,
  },
  {
    name: 'roll-back',
    about: 'a founder goes back to round 2 while a friend with later work is away',
    scenario: {
      ...friends,
      rounds: 14,
      guests: [0, 0, 0].map((atMs) => ({ atMs, uninvited: true })),
      traits: { 3: { observes: true, alwaysOn: true } },
      faults: [
        { kind: 'away', peer: 1, fromMs: 5_000, untilMs: 11_000 },
        { kind: 'amendment', atMs: 7_000, signers: [0], back: 2 },
        { kind: 'away', peer: 0, fromMs: 13_000 },
      ],
    },
    seeds,
    exercises: ['sync'],
    membersAtEnd: 1,
    moves: 4,
  },
];
