/** 0.7.0 gave a class of few patients a neutral name in the run, and only the founder's saved class map has its own. */
import { type ClassMap, foldName, isNeutralClass } from '@murmuration/base';
import { savedConfig } from '@murmuration/peer';
import { readStore } from '@murmuration/store';
import type { Request } from '../../create/request.ts';

const mappedName = (name: string, map: ClassMap = {}): string =>
  Object.entries(map).find(([label]) => foldName(label) === foldName(name))?.[1] ?? name;

/** Applies `first`, and then `second`. */
const chainedMaps = (first: ClassMap, second: ClassMap): ClassMap => ({
  ...second,
  ...Object.fromEntries(Object.entries(first).map(([label, name]) => [label, mappedName(name, second)])),
});

/** A request's map replaces the saved one, but the command that created a run must also resume it. */
export function resumedClassMap({ directory, classMap }: Request): ClassMap | undefined {
  if (!classMap) return undefined;
  return readStore(directory, (store) => {
    const saved = Object.entries(savedConfig(store).classMap ?? {});
    const neutral = saved.filter(([, name]) => isNeutralClass(name));
    return neutral.length > 0 ? chainedMaps(classMap, Object.fromEntries(neutral)) : undefined;
  });
}
