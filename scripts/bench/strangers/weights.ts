/**
 * What unequal peers do to each other where contributions count for the text behind them: one with 9 KB of text, one at
 * a tenth of the others' speed, and sizes of 1 : 10 : 100.
 */
import { join } from 'node:path';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import type { TrainingPlan } from '../convergence/plan.ts';
import { outcomesOf, type Trainings } from '../convergence/results.ts';
import { brief, languages } from '../convergence/studies.ts';
import type { Outcome, Point } from '../convergence/train.ts';

/** By how many percent a loss is above another: held-out text, nats per byte. */
export interface WeightsFigures {
  /** Of the language of a peer with normal text, with a partner of 9 KB beside it and without. */
  readonly tinyPartnerPercent: number;
  /** The same where all members' deltas count alike. */
  readonly tinyPartnerAlikePercent: number;
  /** Of the partner's own language, in the run and alone: below 0 it gains. */
  readonly tinyPartnerOwnPercent: number;
  /** Over all languages, with one of eight peers at a tenth of the speed, after as many tokens; and in its own. */
  readonly slowPeerPercent: number;
  readonly slowPeerOwnPercent: number;
  /** Of each language, in a run of three with 1, 10 and 100 parts of text and alone: below 0 it gains. */
  readonly sizesOwnPercent: readonly number[];
  /** The same where all members' deltas count alike. */
  readonly sizesAlikeOwnPercent: readonly number[];
}

const heldOutBytes = 24_000;
const points = 8;
const tinyBytes = 9_000;
const sizes = [8_000, 80_000, 800_000];
/** Of the tokens of eight peers, what one at a tenth of the speed leaves. */
const slowPresence = 7.1 / 8;

const aggregation = { weights: 'text' } as const;

const plansOf = (steps: number) => {
  const base: TrainingPlan = { ...brief, steps };
  const tiny: TrainingPlan = { ...base, peers: 2, textBytes: [0, tinyBytes] };
  const unequal: TrainingPlan = { ...base, peers: sizes.length, textBytes: sizes };
  return {
    withoutTiny: { ...base, peers: 1 },
    tiny: { ...tiny, aggregation },
    tinyAlike: tiny,
    tinyAlone: { ...tiny, method: 'alone' },
    sizes: { ...unequal, aggregation },
    sizesAlike: unequal,
    sizesAlone: { ...unequal, method: 'alone' },
    equal: base,
    slow: { ...base, aggregation, disturbance: 'slow', steps: Math.round(steps / slowPresence) },
  } satisfies Record<string, TrainingPlan>;
};

const lastOf = ({ curve }: Outcome): Point => curve.at(-1) as Point;

/** The loss on a language, of the common model or of its peer's own. */
function lossOn(outcome: Outcome, language: number): number {
  const { losses } = lastOf(outcome);
  return (losses[language] ?? losses[0])?.[language] as number;
}

const percentAbove = (loss: number, reference: number): number => 100 * (loss / reference - 1);

/** Trains what `keep` does not hold, and compares. */
export async function measureWeights(trainings: Trainings): Promise<WeightsFigures> {
  const plans = plansOf(brief.steps);
  const texts = (await prepareCorpus(join(trainings.keep, 'texts'), languages)).map(({ folder }) => folder);
  const settings = { texts, heldOutBytes, points };
  const outcomes = await outcomesOf(Object.values(plans), settings, trainings);
  const done = Object.fromEntries(Object.keys(plans).map((name, index) => [name, outcomes[index]])) as Record<
    keyof typeof plans,
    Outcome
  >;
  const against = (name: keyof typeof plans, reference: keyof typeof plans, language: number): number =>
    percentAbove(lossOn(done[name], language), lossOn(done[reference], language));
  return {
    tinyPartnerPercent: against('tiny', 'withoutTiny', 0),
    tinyPartnerAlikePercent: against('tinyAlike', 'withoutTiny', 0),
    tinyPartnerOwnPercent: against('tiny', 'tinyAlone', 1),
    slowPeerPercent: percentAbove(lastOf(done.slow).loss, lastOf(done.equal).loss),
    slowPeerOwnPercent: against('slow', 'equal', 0),
    sizesOwnPercent: sizes.map((_, language) => against('sizes', 'sizesAlone', language)),
    sizesAlikeOwnPercent: sizes.map((_, language) => against('sizesAlike', 'sizesAlone', language)),
  };
}
