/** The model and settings for a table. They were chosen on the tuning tables of `scripts/bench/tables`. */
import { classNamesOf, type SettingsOf } from '@murmuration/base';
import { piecewiseWidthOf, type TableArchitecture } from '@murmuration/onnx/internal';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import type { Recipe } from '../../create/settings.ts';
import { type SupervisedRecipes, supervisedDeltas, supervisedRecipe } from './supervised.ts';

/**
 * A unit is clipped to 1 % of this: about the gradient of a typical row that the model gets wholly wrong, in which each column
 * counts 1² and the intercept 2². Less would clip only the rows with a rare outcome, and lower all risks.
 */
const privateClip = (columns: number): number => Math.round(150 * Math.sqrt(columns + 4));

const recipesFor = (columns: number): SupervisedRecipes => ({
  usual: { batch: 128, learningRate: 1e-2, weightDecay: 0.3, k: 1_024, bits: 4 },
  // The intercept must arrive within 100 steps.
  private: {
    accumulate: 2,
    learningRate: 0.06,
    warmupRounds: 2,
    weightDecay: 0.1,
    clip: privateClip(columns),
    // Between exchanges, a site with another prevalence grows its own second moments, and loses weight.
    delta: { ...supervisedDeltas, momentsEvery: 2 },
  },
});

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
  const recipe = supervisedRecipe(recipesFor(data.columns.length), request);
  const isPrivate = isPrivateRun(request);
  if (isPrivate || (request.weights ?? recipe.weights) !== 'samples')
    return {
      architecture: isPrivate ? 'private' : 'plain',
      description: 'linear model plus an MLP of 64 units',
      recipe,
    };
  return {
    architecture: 'piecewise',
    description: 'piecewise-linear model plus an MLP',
    recipe: { ...recipe, ...regularized, weightDecay: weightDecayFor(data) },
  };
}
