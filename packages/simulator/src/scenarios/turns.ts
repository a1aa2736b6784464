/** Friends who take turns, and hand the vote on when they stop (R154 to R156). */
import type { Plan } from './plan.ts';
import type { Fault, Scenario } from './scenario.ts';
import { friends } from './time-zones.ts';

type Stop = Extract<Fault, { kind: 'stop' }>;

const stop = (peer: number, fromMs: number, untilMs?: number, crash?: Stop['crash']): Fault => ({
  kind: 'stop',
  peer,
  fromMs,
  ...(untilMs && { untilMs }),
  ...(crash && { crash }),
});

/** The founder, and friends who first start at these times. */
const takingTurns = (...times: number[]): Scenario => ({
  ...friends,
  guests: times.map((atMs) => ({ atMs, uninvited: true })),
  traits: Object.fromEntries([0, ...times].map((_, peer) => [peer, { handsOver: true }])),
});

/** More effects than any peer performs in a hand-over. The victim returns cut off, so it has only its disk. */
const crashOf = (peer: number): Stop['crash'] => ({ peer, effects: [1, 70], downMs: 300, aloneMs: 12_000 });

const seeds = { sample: 2, nightly: 200 };
/** Less than any absence in these scenarios. */
const stallMsMax = 7_500;

export const turns: readonly Plan[] = [
  {
    name: 'turns',
    about: 'three friends take turns with a short overlap; each certifies rounds alone',
    scenario: {
      ...takingTurns(6_000, 20_000),
      rounds: 90,
      faults: [stop(0, 10_000, 34_000), stop(1, 24_000, 48_000), stop(2, 38_000), stop(0, 52_000)],
    },
    seeds,
    exercises: ['vote handed-over'],
    membersAtEnd: 1,
    stallMsMax,
  },
  {
    name: 'stops-together',
    about: 'of five friends, one vanishes, two stop together, and then one more',
    scenario: {
      ...takingTurns(0, 0, 0, 0),
      rounds: 40,
      faults: [{ kind: 'away', peer: 4, fromMs: 7_000 }, stop(0, 8_000), stop(1, 8_000), stop(2, 16_000)],
    },
    seeds,
    exercises: ['vote handed-over'],
    membersAtEnd: 1,
    stallMsMax,
  },
  ...(['leaver', 'heir'] as const).flatMap((victim, peer) =>
    [1, 3].map(
      (members): Plan => ({
        name: `${victim}-crashes-${members}`,
        about: `the ${victim} crashes at any stage of a hand-over of ${members === 1 ? 'the only seat' : 'three seats'}`,
        scenario: {
          ...(members === 1 ? takingTurns(0) : takingTurns(0, 0)),
          faults: [stop(0, 6_000, 25_000, crashOf(peer))],
        },
        seeds,
        exercises: [],
      }),
    ),
  ),
  {
    name: 'amend-without-seat',
    about: 'a founder without the vote amends the run, and hands the vote over again',
    scenario: {
      ...takingTurns(0),
      rounds: 40,
      faults: [stop(0, 5_000, 15_000), { kind: 'amendment', atMs: 15_100, signers: [0] }, stop(0, 24_000)],
    },
    seeds,
    exercises: ['vote handed-over'],
    membersAtEnd: 1,
    moves: 2,
    stallMsMax,
  },
];
