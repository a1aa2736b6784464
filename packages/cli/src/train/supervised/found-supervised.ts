/** Founds the run of a classifier or a regression, and prints its plan. */
import type { Command } from 'commander';
import { checkedOptions, foundWith } from '../../commands/init.ts';
import { layRows } from '../../terminal/lay-rows.ts';
import { printable } from '../../terminal/text-width.ts';
import { printPlanEvent, runPlanOf } from '../terms/plan-event.ts';
import { termsOf } from '../terms/terms.ts';
import { termsRows } from '../terms/terms-rows.ts';
import { givenOf, type TrainOptions } from '../terms/train-options.ts';
import { balancedWeights } from './balanced-weights.ts';
import { adamw, allRecipes, deltaRecipe, openEndedSchedule, recipes, unclipped } from './recipes.ts';
import type { Task } from './task.ts';

export async function foundSupervised(task: Task, typed: TrainOptions, command: Command): Promise<void> {
  const given = givenOf(typed, command);
  const { options: terms, trusted } = termsOf(typed, given);
  const recipe = recipes[task.recipe];
  const isPrivate = Boolean(typed.privacy || typed.askPrivacy);
  const classWeights =
    typed.classWeights === 'balanced' ? await balancedWeights(task.model, typed) : typed.classWeights;
  const chosen = {
    name: task.name,
    ...terms,
    ...allRecipes,
    ...recipe.usual,
    ...(isPrivate ? recipe.private : unclipped),
    ...given,
    ...task.options,
    ...(classWeights && { classWeights }),
  };
  const options = checkedOptions({ ...typed, ...chosen }, command, (option) => option in chosen);
  const { run } = await foundWith(options, task.model, (found) => ({
    ...found,
    ...deltaRecipe,
    ...(trusted && { trusted }),
    inner: {
      ...found.inner,
      ...(options.optimizer === 'adamw' && { optimizer: adamw }),
      ...(trusted?.earlyStopping && !given.schedule && { schedule: openEndedSchedule }),
    },
  }));
  if (typed.json) return printPlanEvent(runPlanOf(run));
  const steps = {
    name: 'steps',
    parts: [
      `${run.round.steps} per round`,
      `batch ${run.batch * run.inner.accumulate}`,
      `learning rate ${run.inner.learningRate}`,
    ],
  };
  const weights = classWeights
    ? [{ name: 'weights', parts: classWeights.map(([name, weight]) => printable(`${name}=${weight}`)) }]
    : [];
  console.log(
    `${layRows([...task.rows, ...weights, steps, ...termsRows(run)], (process.stdout.columns ?? 80) - 1).join('\n')}\n`,
  );
}
