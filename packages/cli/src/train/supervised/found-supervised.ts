/** Founds the run of a classifier or a regression, and prints its plan. */
import type { Command } from 'commander';
import { checkedOptions, foundWith } from '../../commands/init.ts';
import { layRows } from '../../terminal/lay-rows.ts';
import { termsOf } from '../terms/terms.ts';
import { givenOf, type TrainOptions } from '../terms/train-options.ts';
import { recipes } from './recipes.ts';
import type { Task } from './task.ts';

export async function foundSupervised(task: Task, typed: TrainOptions, command: Command): Promise<void> {
  const given = givenOf(typed, command);
  const { options: terms, trusted } = termsOf(typed, given);
  const recipe = recipes[task.recipe];
  const isPrivate = Boolean(typed.privacy || typed.askPrivacy);
  const chosen = {
    name: task.name,
    grace: 60,
    ...terms,
    ...recipe.usual,
    ...(isPrivate && recipe.private),
    ...given,
    ...task.options,
  };
  const options = checkedOptions({ ...typed, ...chosen }, command, (option) => option in chosen);
  await foundWith(options, task.model, (found) => ({ ...found, ...(trusted && { trusted }) }));
  if (!typed.json) console.log(`${layRows(task.rows, (process.stdout.columns ?? 80) - 1).join('\n')}\n`);
}
