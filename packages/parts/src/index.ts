/**
 * A model of a frozen trunk and parts, each of which is a run of its own. The peers of all parts, and whoever else has the
 * model's link, form one more network. Its nodes are keepers: each has a catalog with the newest offer of every part, and
 * the weights of some. The offered states together are the edition.
 *
 * @example
 * const catalog = await Catalog.create('my-run', trunk);
 * const keeper = new Keeper({ keeps: () => true, stays: true }, { catalog, network: () => network });
 * const { parts } = editionOf(catalog);
 */
export { Catalog, type ListedPart, type PartState } from './catalog.ts';
export { type EditionPart, editionOf, findPart, trunkName } from './edition.ts';
export { PartsError } from './errors.ts';
export { Keeper, type KeeperInit, type KnownKeeper } from './keeper.ts';
export { isModelLink, modelSecretOf } from './model-secret.ts';
