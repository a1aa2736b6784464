/** Processes that die, pause and come back. */
import { minute, second } from '@murmuration/base';
import type { Plan } from './plan.ts';
import { calm, type Fault } from './scenario.ts';

const usual = { sample: 15, nightly: 220 };

const restart = (peer: number, fromMs: number, untilMs: number): Fault => ({
  kind: 'away',
  peer,
  fromMs,
  untilMs,
});

/** As runs have them by default: whoever waits for such a timer in vain is noticed. */
const longTimers = {
  round: {
    steps: 5,
    overlapSteps: 5,
    graceMs: 10 * second,
    durationMaxMs: 1 * minute,
    viewTimeoutMs: 20 * second,
  },
};

export const failures: readonly Plan[] = [
  {
    name: 'dead-proposer',
    about: 'one of four members fails permanently',
    scenario: { ...calm, loss: 0.02, faults: [{ kind: 'away', peer: 1, fromMs: 1_500 }] },
    seeds: usual,
    exercises: ['apply', 'report skipped'],
    commitMsMax: { median: 3_500, mean: 2_500 },
  },
  {
    name: 'two-dead-of-seven',
    about: 'two of seven members fail under a Byzantine quorum',
    scenario: {
      ...calm,
      members: 7,
      quorum: 'byzantine',
      loss: 0.05,
      rounds: 5,
      faults: [
        { kind: 'away', peer: 2, fromMs: 1_000 },
        { kind: 'away', peer: 3, fromMs: 1_000 },
      ],
    },
    seeds: { sample: 8, nightly: 200 },
    exercises: ['apply'],
    commitMsMax: { median: 7_000, mean: 10_000 },
  },
  {
    name: 'three-die-at-once',
    about: 'three of seven members fail at once, with long timeouts',
    scenario: {
      ...calm,
      members: 7,
      rounds: 14,
      settings: longTimers,
      faults: [1, 2, 3].map((peer) => ({ kind: 'away', peer, fromMs: 6_000 })),
    },
    seeds: usual,
    exercises: ['apply', 'report skipped'],
    commitMsMax: { median: 500, mean: 1_000 },
  },
  {
    name: 'uneven-proposers',
    about: 'most proposals take two seconds, some half a minute; timeouts are long',
    scenario: {
      ...calm,
      rounds: 10,
      latency: [50, 500],
      execution: { medianMs: 2_000, sigma: 1 },
      settings: longTimers,
    },
    seeds: { sample: 8, nightly: 200 },
    exercises: ['apply', 'report skipped'],
    commitMsMax: { median: 20_000, mean: 20_000 },
  },
  {
    name: 'away',
    about: 'a peer is offline for some rounds and catches up',
    scenario: { ...calm, loss: 0.05, rounds: 12, faults: [restart(1, 1_500, 7_000)] },
    seeds: usual,
    exercises: ['sync'],
  },
  {
    name: 'long-away',
    about: 'a peer is offline so long that it syncs from a snapshot',
    scenario: { ...calm, rounds: 45, snapshotEvery: 5, faults: [restart(2, 2_000, 30_000)] },
    seeds: { sample: 4, nightly: 120 },
    exercises: ['sync', 'install'],
  },
  {
    name: 'all-restart',
    about: 'all peers crash at about the same time and restart',
    scenario: {
      ...calm,
      loss: 0.02,
      faults: [
        restart(0, 2_000, 3_000),
        restart(1, 2_100, 3_500),
        restart(2, 2_200, 3_300),
        restart(3, 1_900, 4_000),
      ],
    },
    seeds: usual,
    exercises: ['apply'],
  },
  {
    name: 'crashes',
    about: 'all peers crash repeatedly between two effects',
    scenario: {
      ...calm,
      rounds: 8,
      loss: 0.02,
      faults: [
        {
          kind: 'crashes',
          peers: [0, 1, 2, 3],
          everyEffects: [20, 160],
          times: 6,
          down: [100, 1_500],
        },
      ],
    },
    seeds: usual,
    exercises: ['apply', 'sync'],
  },
  {
    name: 'slow-crashes',
    about: 'repeated crashes on a slow, lossy network',
    scenario: {
      ...calm,
      members: 5,
      latency: [50, 900],
      loss: 0.1,
      faults: [
        { kind: 'crashes', peers: [0, 1, 2, 3, 4], everyEffects: [15, 200], times: 5, down: [50, 3_000] },
      ],
    },
    seeds: usual,
    exercises: ['apply', 'undo'],
  },
  {
    name: 'crash-storm',
    about: 'all peers crash every few effects on a slow, lossy network',
    scenario: {
      ...calm,
      latency: [50, 900],
      loss: 0.1,
      faults: [{ kind: 'crashes', peers: [0, 1, 2, 3], everyEffects: [5, 80], times: 18, down: [50, 2_000] }],
    },
    seeds: usual,
    exercises: ['apply', 'sync'],
  },
  {
    name: 'closed-lids',
    about: 'processes are suspended for seconds and resume behind the others',
    scenario: {
      ...calm,
      members: 5,
      rounds: 10,
      faults: [
        { kind: 'pause', peer: 0, fromMs: 1_200, untilMs: 6_000 },
        { kind: 'pause', peer: 3, fromMs: 4_000, untilMs: 9_000 },
        { kind: 'pause', peer: 1, fromMs: 8_000, untilMs: 8_700 },
      ],
    },
    seeds: usual,
    exercises: ['apply'],
  },
  {
    name: 'old-backup',
    about: 'a peer restarts from a backup that is seconds old',
    scenario: {
      ...calm,
      rounds: 10,
      latency: [20, 400],
      faults: [{ kind: 'restore', peer: 1, copyMs: 1_500, fromMs: 3_000, untilMs: 3_600 }],
    },
    seeds: usual,
    exercises: ['apply'],
  },
  {
    name: 'unnoticed-backup',
    about: 'a peer restarts from a backup, and only its replica can detect that',
    scenario: {
      ...calm,
      rounds: 14,
      latency: [20, 400],
      faults: [
        { kind: 'restore', peer: 1, copyMs: 1_500, fromMs: 3_000, untilMs: 3_600, unnoticed: true },
        { kind: 'restore', peer: 3, copyMs: 5_000, fromMs: 9_000, untilMs: 9_300, unnoticed: true },
      ],
    },
    seeds: { sample: 10, nightly: 150 },
    exercises: ['apply', 'report forgotten'],
    convicts: [],
  },
  {
    name: 'unnoticed-restart',
    about: 'four peers are rolled back a second and restart at once; slow network',
    scenario: {
      ...calm,
      rounds: 14,
      latency: [50, 700],
      faults: [1, 3, 0, 2].map((peer, index) => ({
        kind: 'restore',
        peer,
        copyMs: 1_800 + 9_000 * index,
        fromMs: 3_000 + 9_000 * index,
        untilMs: 3_050 + 9_000 * index,
        unnoticed: true,
      })),
    },
    seeds: { sample: 10, nightly: 150 },
    exercises: ['apply', 'report forgotten'],
    convicts: [],
  },
  {
    name: 'backup-across-epochs',
    about: 'slow members are rolled back by several membership epochs, undetected',
    scenario: {
      ...calm,
      rounds: 16,
      latency: [50, 250],
      loss: 0.03,
      guests: [500, 2_500, 4_500].map((atMs) => ({ atMs })),
      traits: { 1: { slowMs: 550 }, 3: { slowMs: 550 } },
      faults: [1, 3].map((peer, index) => ({
        kind: 'restore',
        peer,
        copyMs: 1_500,
        fromMs: 11_000 + 9_000 * index,
        untilMs: 11_050 + 9_000 * index,
        unnoticed: true,
      })),
    },
    seeds: { sample: 5, nightly: 150 },
    exercises: ['sync', 'report admitted', 'report forgotten'],
    convicts: [],
  },
  {
    name: 'flipped-bit',
    about: "a bit flips in one engine's parameters; the peer reinstalls a state",
    scenario: {
      ...calm,
      rounds: 14,
      snapshotEvery: 4,
      faults: [{ kind: 'bit-flip', peer: 2, atMs: 4_000 }],
    },
    seeds: usual,
    exercises: ['report diverged', 'install'],
  },
];
