import { classNamesOf, isMultiLabel, second } from '@murmuration/base';
import type { TrainingPlan } from '@murmuration/run';
import type { PeerOptions } from '../commands/options.ts';
import { printRows } from '../terminal/lay-rows.ts';
import { guaranteeInBrief } from '../words/privacy-in-words.ts';
import { printable } from '../words/text-width.ts';
import { planRows } from './plan-rows.ts';

/** A fine-tuned language model has these keys, too. */
const fineTuningOf = ({
  estimate,
  train,
  frozenBits,
  run,
}: TrainingPlan): Partial<
  Pick<TrainingPlan, 'train'> & { grace: number; seconds: number; memoryBytes: number; frozenBits: string }
> =>
  estimate && train
    ? {
        train,
        grace: run.round.graceMs / second,
        ...(frozenBits && { frozenBits: `${frozenBits}` }),
        ...estimate,
      }
    : {};

function printPlanEvent(plan: TrainingPlan): void {
  const { name, data, batch, inner, round, delta } = plan.run;
  const classes = classNamesOf(data);
  /**
   * Only from `murmur train`: the settings chosen for a new run. A classifier has `classes`, and `multiLabel` if a
   * record can have several. A language model has
   * `context`; a pretrained one also has `train`, and its estimated duration and memory use. A dry run adds the `findings`
   * of `murmur data show`. `recipe` has each `value` of the training recipe, and its `origin`.
   */
  console.log(
    JSON.stringify({
      kind: 'plan',
      task: plan.task,
      name,
      ...(classes && { classes }),
      ...(isMultiLabel(data) && { multiLabel: true }),
      ...('context' in data && { context: data.context }),
      batch,
      accumulate: inner.accumulate,
      steps: round.steps,
      learningRate: inner.learningRate,
      k: delta.k,
      ...(plan.recipe && { recipe: plan.recipe }),
      ...(plan.memorize !== undefined && { memorize: plan.memorize }),
      ...(plan.findings && { findings: plan.findings, findingCounts: plan.findingCounts }),
      ...(plan.uncheckedFiles && { uncheckedFiles: plan.uncheckedFiles }),
      ...fineTuningOf(plan),
    }),
  );
}

export function printPlan(
  plan: TrainingPlan,
  { json, privacy, set }: Pick<PeerOptions, 'json' | 'privacy' | 'set'>,
): void {
  const guarantee = privacy && { ...privacy, unit: plan.run.privacy?.asked?.unit ?? privacy.unit };
  const own = guarantee
    ? [{ name: plan.run.probe ? 'privacy' : 'DP-SGD', parts: [printable(guaranteeInBrief(guarantee))] }]
    : [];
  const changed = Object.entries(set ?? {}).map(([key, value]) => printable(`${key}=${value}`));
  if (changed.length > 0) own.push({ name: 'set', parts: changed });
  if (json) printPlanEvent(plan);
  else {
    printRows([...planRows(plan, Boolean(privacy)), ...own]);
    console.log();
  }
}
