/** Laptops that come and go, with and without peers that are always on. */
import type { Plan } from './plan.ts';
import { calm, type Fault, type Scenario } from './scenario.ts';

const graceMs = 5_000;
/** One grace period, and the round's own training and votes. */
const stallMsMax = graceMs + 2_500;
const server = { observes: true, alwaysOn: true } as const;

const joining = (...times: number[]): Scenario['guests'] => times.map((atMs) => ({ atMs, uninvited: true }));
const away = (peers: number[], fromMs: number, untilMs?: number): Fault[] =>
  peers.map((peer) => ({ kind: 'away', peer, fromMs, ...(untilMs && { untilMs }) }));

export const friends: Scenario = {
  ...calm,
  members: 1,
  rounds: 30,
  settings: {
    membership: { votersMax: 64, earnedAfter: 1, silentAfter: 8, stallMs: 0 },
    trusted: { earlyStopping: false, alwaysOn: true },
    round: { steps: 5, overlapSteps: 0, graceMs, durationMaxMs: graceMs, viewTimeoutMs: 1_500 },
  },
};

export const timeZones: readonly Plan[] = [
  {
    name: 'time-zones',
    about: 'five friends leave, singly or together, beside an always-on observer',
    scenario: {
      ...friends,
      guests: joining(0, 0, 0, 7_000, 12_000),
      traits: { 1: server },
      faults: [
        ...away([0, 2], 7_000, 22_000),
        ...away([3], 7_000),
        { kind: 'pause', peer: 4, fromMs: 16_000, untilMs: 30_000 },
        ...away([5], 26_000),
      ],
    },
    seeds: { sample: 2, nightly: 200 },
    exercises: ['report retired', 'sync'],
    membersAtEnd: 1,
    stallMsMax,
  },
  {
    name: 'always-on-fail',
    about: 'two of three always-on peers fail, one after the other',
    scenario: {
      ...friends,
      guests: joining(0, 0, 0),
      traits: { 0: server, 1: server, 2: server },
      faults: [...away([0], 6_000), ...away([1], 14_000)],
    },
    seeds: { sample: 1, nightly: 200 },
    exercises: ['report retired'],
    membersAtEnd: 1,
    stallMsMax,
  },
  {
    name: 'always-on-lost',
    about: 'the only always-on peer fails; a founder without a seat reopens the run',
    scenario: {
      ...friends,
      rounds: 14,
      guests: joining(0, 0),
      traits: { 1: server },
      faults: [...away([1], 6_000), { kind: 'reopening', atMs: 20_000, founders: [0], listed: [0] }],
    },
    seeds: { sample: 1, nightly: 200 },
    exercises: ['report retired'],
  },
];
