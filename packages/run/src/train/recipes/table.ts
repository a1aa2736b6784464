/** The model and settings for a table. They were chosen on the tuning tables of `scripts/bench/tables`. */
import { classNamesOf, type SettingsOf } from '@murmuration/base';
import { piecewiseWidthOf, type TableArchitecture } from '@murmuration/onnx/internal';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import type { Recipe } from '../../create/settings.ts';
import { type SupervisedRecipes, supervisedRecipe } from './supervised.ts';

const recipes: SupervisedRecipes = {
  usual: { batch: 128, learningRate: 1e-2, weightDecay: 0.3, k: 1_024, bits: 4 },
  // A unit is clipped to 1 % of `clip`. At the usual 0.01 all gradients have one length, which miscalibrates probabilities.
  private: { accumulate: 2, learningRate: 2e-2, clip: 400 },
};

/**
 * A validation split of some dozen patients is too noisy to time the end. So weight decay regularizes, the less the more rows
 * all sites have, and the learning rate falls to nearly 0, which averages the noise of the last steps.
 */
const regularized: Recipe = {
  steps: 4,
  learningRate: 0.025,
  warmupRounds: 2,
  decaySamples: 1_000,
  openEnded: { kind: 'cosine', floor: 0.01, floorRound: 120, restarts: true },
};

/**
 * The MLP memorizes abruptly below some decay, so these values keep a margin. It does so sooner with a binary outcome, which
 * carries a bit per row at most, and beyond about 14 columns of numbers.
 */
function weightDecayFor(data: SettingsOf<'table'>): number {
  const ofOutcome = classNamesOf(data)?.length === 2 ? 1.6 : 1.2;
  return Number((ofOutcome * Math.max(1, piecewiseWidthOf(data.columns) / 220) ** 0.3).toFixed(2));
}

interface TableRecipe {
  readonly architecture: TableArchitecture;
  readonly description: string;
  readonly recipe: Recipe;
}

export function tableRecipe(request: Request, data: SettingsOf<'table'>): TableRecipe {
  const recipe = supervisedRecipe(recipes, request);
  if (isPrivateRun(request) || (request.weights ?? recipe.weights) !== 'samples')
    return { architecture: 'plain', description: 'linear model plus an MLP of 64 units', recipe };
  return {
    architecture: 'piecewise',
    description: 'piecewise-linear model plus an MLP',
    recipe: { ...recipe, ...regularized, weightDecay: weightDecayFor(data) },
  };
}
