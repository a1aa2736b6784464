/** Do pools learn faster than a few peers, and do slow volunteers' languages count? See ../convergence/README.md. */
import { join } from 'node:path';
import { runDefaults } from '@murmuration/base';
import { pooledBeta1 } from '@murmuration/recipe/presets';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import type { Crowd, TrainingPlan } from '../convergence/plan.ts';
import { shortened } from '../convergence/results.ts';
import { type Point, trainPlan } from '../convergence/train.ts';
import { keepDefault } from '../kept-results.ts';

export interface GateOptions {
  /** Seed 1 was used for tuning. */
  readonly seed?: number;
  /** Texts stay here. */
  readonly keep?: string;
  /** Two rounds of each training, to see that it works. */
  readonly quick?: boolean;
}

/** Each is the worse of two: of 4 and 16 pools, or of two languages. */
export interface GateFigures {
  /** Rounds of 256 peers in pools, over those that 16 peers need for the same loss. */
  readonly roundsRatio: number;
  /** Their loss above that of the flat mean of 256. */
  readonly flatGapPercent: number;
  /** Loss of slow invited volunteers' language, above that with volunteers as fast as the hosts. */
  readonly slowLanguagePercent: number;
  readonly hostLanguagePercent: number;
  /** Of slow anonymous volunteers, above that of fast invited ones. */
  readonly anonymousLanguagePercent: number;
}

/** None was used for tuning. */
const languages = ['de', 'it', 'ar', 'pl'];
const [ofHosts, ofVolunteers] = [
  [0, 1],
  [2, 3],
] as const;
const { before, liars, weights } = runDefaults.strangers;

/** The optimizer and compression of `murmur train --pool` for a large model. */
const recipe = {
  method: 'ours',
  context: 16,
  width: 16,
  layers: 1,
  heads: 1,
  optimizer: { kind: 'adamw', beta1: pooledBeta1, beta2: 0.99, epsilon: 1e-8 },
  weightDecay: 0.1,
  clipNorm: 1,
  overlapSteps: 0,
  k: 64,
  bits: 1,
  feedback: 0.9,
  ahead: 0.4,
  kappa: 1,
  outerStep: 1,
  outerMomentum: 0,
  momentsEvery: 32,
  aggregation: { before: [...before], liars, weights },
} satisfies Partial<TrainingPlan>;

type Arm = Omit<TrainingPlan, keyof typeof recipe | 'seed'>;

const invited = { areInvited: true, anonymousShare: 0.2, slowness: 1, ownLanguages: 0 } as const;
const rounds = 120;

const sameText = (members: number, all: number, learningRate: number, steps = rounds): Arm => ({
  peers: members,
  batch: 1,
  roundSteps: 1,
  steps,
  learningRate,
  crowd: { ...invited, volunteers: all - members },
});

const ownText = (crowd: Partial<Crowd>): Arm => ({
  peers: 2,
  batch: 4,
  roundSteps: 100,
  steps: 6_000,
  learningRate: 0.002,
  crowd: { ...invited, volunteers: 62, ownLanguages: ofVolunteers.length, ...crowd },
});

const percentAbove = (loss: number, reference: number): number =>
  Number((100 * (loss / reference - 1)).toFixed(1));

const worstPercent = (of: readonly number[], { losses }: Point, reference: Point): number =>
  Math.max(...of.map((at) => percentAbove(losses[0]?.[at] as number, reference.losses[0]?.[at] as number)));

export async function measureGate({
  seed = 2,
  keep = keepDefault,
  quick = false,
}: GateOptions = {}): Promise<GateFigures> {
  const texts = (await prepareCorpus(join(keep, 'texts'), languages)).map(({ folder }) => folder);
  async function train(label: string, arm: Arm): Promise<Point> {
    const plan = { ...recipe, ...arm, seed };
    const { curve } = await trainPlan(
      { plan: quick ? shortened(plan) : plan, texts, heldOutBytes: 8_000, points: 1 },
      ({ loss, losses }) =>
        console.error(
          `${label}: loss ${loss.toFixed(3)} (${losses[0]?.map((each, at) => `${languages[at]} ${each.toFixed(3)}`).join(', ')})`,
        ),
    );
    return curve.at(-1) as Point;
  }
  const slow = await train('slow, invited', ownText({ slowness: 100 }));
  const anonymous = await train('slow, anonymous', ownText({ slowness: 100, areInvited: false }));
  const equal = await train('equal speeds', ownText({}));
  const few = await train('16 peers', sameText(16, 16, 0.04));
  const longer = await train('16 peers, twice the rounds', sameText(16, 16, 0.04, 2 * rounds));
  const pooled = Math.max(
    (await train('4 pools', sameText(4, 256, 0.06))).loss,
    (await train('16 pools', sameText(16, 256, 0.06))).loss,
  );
  const flat = await train('flat mean', sameText(256, 256, 0.02));
  // Each training has its whole schedule, and loss is interpolated over the logarithm of the rounds.
  const doublings = (few.loss - pooled) / (few.loss - longer.loss);
  return {
    roundsRatio: Number((2 ** -doublings).toFixed(2)),
    flatGapPercent: percentAbove(pooled, flat.loss),
    slowLanguagePercent: worstPercent(ofVolunteers, slow, equal),
    hostLanguagePercent: worstPercent(ofHosts, slow, equal),
    anonymousLanguagePercent: worstPercent(ofVolunteers, anonymous, equal),
  };
}
