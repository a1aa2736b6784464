/**
 * A class of few patients gets a neutral name in the run, and only the founder's class map has its own. It keeps its index
 * and is merged with no other, so the model is the one that the real names would give.
 */
import { type ClassMap, foldName } from '@murmuration/base';
import { isNeutralClass, minusSigns } from '@murmuration/base/internal';
import { savedConfig } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import type { Request } from '../../create/request.ts';

export const mappedName = (name: string, map: ClassMap = {}): string =>
  Object.entries(map).find(([label]) => foldName(label) === foldName(name))?.[1] ?? name;

/** Applies `first`, and then `second`. */
export const chainedMaps = (first: ClassMap, second: ClassMap): ClassMap => ({
  ...second,
  ...Object.fromEntries(Object.entries(first).map(([label, name]) => [label, mappedName(name, second)])),
});

export function neutralNamesOf(classes: readonly string[], rare: readonly string[]): ClassMap {
  const taken = Math.max(0, ...classes.filter(isNeutralClass).map((name) => Number(name.split('-')[1])));
  const renamed = rare.flatMap((name, index) =>
    (name === '-' ? minusSigns : [name]).map((label) => [label, `rare-${taken + index + 1}`]),
  );
  return Object.fromEntries(renamed);
}

/** A request's map replaces the saved one, but the command that created a run must also resume it. */
export function resumedClassMap({ directory, classMap }: Request): ClassMap | undefined {
  if (!classMap) return undefined;
  const store = openStore({ directory, readOnly: true });
  try {
    const saved = Object.entries(savedConfig(store).classMap ?? {});
    const neutral = saved.filter(([, name]) => isNeutralClass(name));
    return neutral.length > 0 ? chainedMaps(classMap, Object.fromEntries(neutral)) : undefined;
  } finally {
    store.close();
  }
}
