import { classNamesOf, isMultiLabel, type RunConfig, type SettingsOf } from '@murmuration/base';
import { classesMax } from './defaults.ts';
import type { Table } from './variables.ts';

/** A table, or the images or arrays of a classifier. */
export type SummedSettings = Table | SettingsOf<'arrays'>;

/** What a run's exact sums are about. `undefined` if it has none, as with differential privacy, a language model or several labels. */
export function summedDataOf({
  sites,
  privacy,
  data,
  study,
}: Pick<RunConfig, 'study' | 'sites' | 'privacy' | 'data'>): SummedSettings | undefined {
  if (!sites || privacy || (data.kind !== 'table' && data.kind !== 'arrays') || isMultiLabel(data))
    return undefined;
  if (data.kind === 'table') return { ...data, study };
  return data.classes && data.classes.length <= classesMax ? data : undefined;
}

/** The classes that the metrics count: none of a regression or a survival model. */
export const scoredClassesOf = (data: SummedSettings): readonly string[] =>
  data.kind === 'table' && data.survival ? [] : (classNamesOf(data) ?? []);
