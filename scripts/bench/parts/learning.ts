/** Six peers with a language each, in the convergence benchmark's world: parts against the dense model and each peer alone. */
import { join } from 'node:path';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { formatTable } from '../../../packages/cli/src/terminal/table.ts';
import type { TrainingPlan } from '../convergence/plan.ts';
import { outcomesOf, type Trainings } from '../convergence/results.ts';
import { languages as allLanguages, brief } from '../convergence/studies.ts';

const languages = allLanguages.slice(0, 6);
const seeds = [1, 2, 3];
const firstRates = [1.5e-3, 3e-3, 6e-3];
const heldOutBytes = 24_000;

/** A path has 160,320 parameters, 98,304 of them in the part, so six parts make 4.07 times a path. k is that of `murmur train`. */
const base: TrainingPlan = {
  ...brief,
  peers: languages.length,
  steps: 1_500,
  k: 1_024,
  partShare: 0.6,
};

/** Bits per byte on each language. */
type Losses = readonly number[];

export interface Learning {
  readonly belowDensePercent: number;
  readonly belowAlonePercent: number;
  /** The most that a language is above the dense run. */
  readonly worstLanguagePercent: number;
  /** The slow peer's language above that peer alone, and the others above their loss without a slow peer. */
  readonly slowPeerPercent: number;
  readonly slowPeerOthersPercent: number;
  /** Where the trunk is trained first, and then frozen. */
  readonly frozenTrunkBelowDensePercent: number;
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
const percentAbove = (value: number, reference: number): number => 100 * (value / reference - 1);

export async function measureLearning(trainings: Trainings): Promise<Learning> {
  const texts = (await prepareCorpus(join(trainings.keep, 'texts'), languages)).map(({ folder }) => folder);
  const settings = { texts, heldOutBytes, points: 1 };
  const rows: string[][] = [];

  /** Where each peer has a model of its own, a language is measured on its peer's. */
  async function lossesOf(plans: readonly TrainingPlan[]): Promise<readonly Losses[]> {
    return (await outcomesOf(plans, settings, trainings)).map(({ curve }) => {
      const byModel = curve.at(-1)?.losses ?? [];
      return (byModel[0] ?? []).map((loss, index) => (byModel[index]?.[index] ?? loss) / Math.LN2);
    });
  }

  /** By the first seed. While the best rate is the lowest or the highest, one more is tried beyond it. */
  async function tuned(plan: TrainingPlan, rates: readonly number[] = firstRates): Promise<TrainingPlan> {
    if (trainings.quick) return plan;
    const losses = (await lossesOf(rates.map((learningRate) => ({ ...plan, learningRate })))).map(mean);
    const best = losses.indexOf(Math.min(...losses));
    const learningRate = rates[best] as number;
    if (best === 0) return tuned(plan, [learningRate / 2, ...rates]);
    return best === rates.length - 1 ? tuned(plan, [...rates, 2 * learningRate]) : { ...plan, learningRate };
  }

  async function measure(
    label: string,
    plan: TrainingPlan,
    used: readonly number[] = trainings.quick ? [1] : seeds,
  ): Promise<Losses> {
    const each = await lossesOf(used.map((seed) => ({ ...plan, seed })));
    const losses = (each[0] ?? []).map((_, index) => mean(each.map((one) => one[index] as number)));
    const spread = Math.max(...each.map((one) => Math.abs(mean(one) - mean(losses))));
    const all =
      used.length > 1 ? `${mean(losses).toFixed(3)} ± ${spread.toFixed(3)}` : mean(losses).toFixed(3);
    rows.push([
      label,
      `${plan.learningRate}`,
      ...languages.map((_, index) => losses[index]?.toFixed(3) ?? ''),
      all,
    ]);
    return losses;
  }

  const dense = await measure('dense', await tuned({ ...base, method: 'ours' }));
  const alone = await measure('alone', await tuned({ ...base, method: 'alone' }));
  const slowPlan = await tuned({ ...base, method: 'alone', peers: 1, steps: base.steps / 10 });
  const [slowAlone = Number.NaN] = await measure('the slow peer alone', slowPlan);

  const plan = await tuned({ ...base, method: 'trunk-and-parts' });
  const losses = await measure('trunk and parts', plan);
  const [slow = Number.NaN, ...others] = await measure('the same, one slow peer', {
    ...plan,
    disturbance: 'slow',
  });
  const frozen = await measure(
    'parts on a frozen trunk',
    await tuned({ ...base, method: 'frozen-trunk' }),
    [1],
  );
  console.log(formatTable(['training', 'rate', ...languages, 'mean'], rows));
  return {
    belowDensePercent: -percentAbove(mean(losses), mean(dense)),
    belowAlonePercent: -percentAbove(mean(losses), mean(alone)),
    worstLanguagePercent: Math.max(
      ...losses.map((loss, index) => percentAbove(loss, dense[index] as number)),
    ),
    slowPeerPercent: percentAbove(slow, slowAlone),
    slowPeerOthersPercent: percentAbove(mean(others), mean(losses.slice(1))),
    frozenTrunkBelowDensePercent: -percentAbove(mean(frozen), mean(dense)),
  };
}
