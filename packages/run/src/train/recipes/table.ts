/** The model and settings for a table. They were chosen on the tuning tables of `scripts/bench/tables`. */

import { classNamesOf, type SettingsOf } from '@murmuration/base';
import { piecewiseWidthOf, type TableArchitecture } from '@murmuration/graph';
import { regularizedTable, tableOptimizers, tablePresets } from '@murmuration/recipe/presets';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import type { TaskSettings } from '../../create/settings.ts';
import { supervisedRecipe } from './supervised.ts';

/**
 * A unit is clipped to 1 % of this: about the gradient of a typical row that the model gets wholly wrong, in which each column
 * counts 1² and the intercept 2². Less would clip only the rows with a rare outcome, and lower all risks.
 */
const privateClip = (columns: number): number => Math.round(150 * Math.sqrt(columns + 4));

/** The MLP memorizes sooner beyond about 14 columns of numbers, and where a step sums the batches of several sites. */
const decayFactorFor = ({ sites }: Request, { columns }: SettingsOf<'table'>): number =>
  Math.max(1, piecewiseWidthOf(columns) / 220) ** 0.3 * (sites?.length ?? 1) ** 0.25;

interface TableRecipe {
  readonly architecture: TableArchitecture;
  readonly description: string;
  readonly recipe: TaskSettings;
}

export function tableRecipe(request: Request, data: SettingsOf<'table'>): TableRecipe {
  const recipe = supervisedRecipe(tablePresets, request);
  const isPrivate = isPrivateRun(request);
  if (isPrivate || (request.weights ?? recipe.weights) !== 'samples')
    return {
      architecture: isPrivate ? 'private' : 'plain',
      description: 'linear model plus an MLP of 64 units',
      recipe: isPrivate ? { ...recipe, clip: privateClip(data.columns.length) } : recipe,
    };
  const architecture = classNamesOf(data)?.length === 2 ? 'risk' : 'piecewise';
  const optimizer = tableOptimizers[architecture];
  const weightDecay = Number((optimizer.weightDecay * decayFactorFor(request, data)).toFixed(2));
  return {
    architecture,
    description: 'piecewise-linear model plus an MLP',
    recipe: { ...recipe, ...regularizedTable, ...optimizer, weightDecay },
  };
}
