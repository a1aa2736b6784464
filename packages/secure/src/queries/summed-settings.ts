import { classNamesOf, type RunConfig, type SettingsOf } from '@murmuration/base';
import { classesMax } from './defaults.ts';

/** A table, or the images or arrays of a classifier. */
export type SummedSettings = SettingsOf<'table'> | SettingsOf<'arrays'>;

/** What a run's exact sums are about. `undefined` if it has none, as with differential privacy or a language model. */
export function summedDataOf({
  sites,
  privacy,
  data,
}: Pick<RunConfig, 'sites' | 'privacy' | 'data'>): SummedSettings | undefined {
  if (!sites || privacy || data.kind === 'text') return undefined;
  return data.kind === 'table' || (data.classes && data.classes.length <= classesMax) ? data : undefined;
}

/** The classes that the metrics count: none of a regression or a survival model. */
export const scoredClassesOf = (data: SummedSettings): readonly string[] =>
  data.kind === 'table' && data.survival ? [] : (classNamesOf(data) ?? []);
