/** Founders move the end of the run. In most of these runs it takes two of them, as it takes two to invite. */
import type { Plan } from './plan.ts';
import { calm, type Fault, type Scenario } from './scenario.ts';

const extended: Scenario = { ...calm, rounds: 4, loss: 0.02, limitMs: 1_200_000 };

/** At these times these founders want the run to end with this round. */
const wish = (atMs: number, rounds: number, ...founders: number[]): Fault => ({
  kind: 'ending',
  atMs,
  founders,
  rounds,
});

export const endings: readonly Plan[] = [
  {
    name: 'extended',
    about: 'founders extend the run before it ends',
    scenario: { ...extended, faults: [wish(1_000, 10, 1, 2)] },
    seeds: { sample: 4, nightly: 60 },
    exercises: ['report end-moved'],
  },
  {
    name: 'extended-late',
    about: 'founders extend the run long after it ended; a guest then joins',
    scenario: { ...extended, guests: [{ atMs: 91_000 }], faults: [wish(90_000, 10, 0, 3)] },
    seeds: { sample: 4, nightly: 60 },
    exercises: ['report end-moved', 'report admitted'],
  },
  {
    name: 'ended-early',
    about: 'two founders want an earlier end, and later two others want another one',
    scenario: {
      ...extended,
      rounds: 60,
      faults: [wish(2_000, 12, 0, 2), wish(60_000, 16, 3), wish(70_000, 16, 1)],
    },
    seeds: { sample: 3, nightly: 60 },
    exercises: ['report end-moved'],
  },
  {
    name: 'extended-by-half',
    about: 'half of the members are partitioned off during an extension, then return',
    scenario: {
      ...extended,
      members: 5,
      faults: [
        wish(30_000, 12, 0, 4),
        { kind: 'partition', side: [3, 4], fromMs: 20_000, untilMs: 60_000 },
        { kind: 'away', peer: 2, fromMs: 33_000, untilMs: 50_000 },
      ],
    },
    seeds: { sample: 5, nightly: 120 },
    exercises: ['report end-moved', 'sync'],
  },
  {
    name: 'extended-in-crashes',
    about: 'all members crash repeatedly while the end moves twice',
    scenario: {
      ...extended,
      loss: 0.05,
      faults: [
        wish(1_200, 8, 0, 3),
        wish(40_000, 14, 1, 2),
        { kind: 'crashes', peers: [0, 1, 2, 3], everyEffects: [20, 200], times: 12, down: [50, 3_000] },
      ],
    },
    seeds: { sample: 4, nightly: 200 },
    exercises: ['report end-moved'],
  },
  {
    name: 'extended-by-twins',
    about: 'one of four founders runs twice, and each twin requests a different end',
    scenario: {
      ...extended,
      quorum: 'byzantine',
      gossip: { degree: 8 },
      latency: [50, 600],
      settings: { invitationSignatures: 3 },
      liars: [{ peer: 1, lies: [{ kind: 'twin', side: [0, 2] }] }],
      faults: [wish(1_000, 30, 1), wish(1_500, 12, 0, 2, 3)],
    },
    seeds: { sample: 5, nightly: 120 },
    exercises: ['report end-moved'],
  },
];
