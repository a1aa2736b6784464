/**
 * The training recipe: one record of all that decides how a peer trains, and the presets that fill it.
 *
 * @example
 * const { replay } = recipeOf(run, { memorize: false, set: parseOverride('replay.weight=2') }, facts);
 */
export {
  overridesIn,
  overridesSchema,
  parseOverride,
  recipeWarnings,
  withOverrides,
  withoutUnset,
} from './overrides.ts';
export { presets } from './presets/local-rules.ts';
export {
  explainRecipe,
  type Facts,
  isMostlyPassages,
  type Owner,
  type RecipeValue,
  recipeOf,
} from './recipe-of.ts';
export { type Key as RecipeKey, type Overrides, type Recipe, rows, type ValueAt } from './record.ts';
