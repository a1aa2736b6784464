/** The founder's recipe in a new run, and where each value comes from. */

import type { RunConfig } from '@murmuration/base';
import {
  explainRecipe,
  type Facts,
  type Owner,
  type RecipeValue,
  rows,
  withoutUnset,
} from '@murmuration/recipe';
import type { Request } from '../create/request.ts';
import { settingOfKey } from '../create/setting-table.ts';
import { badOption } from '../errors.ts';

export function plannedRecipe(
  run: RunConfig,
  request: Request & Owner,
  facts: Facts,
): Record<string, RecipeValue> {
  const set = withoutUnset(request.set ?? {});
  function originOf(key: string, origin: string): string {
    if (key in set) return 'set';
    if (origin !== 'run') return origin;
    if (key === 'adapter.rank') return request.train ? 'flag' : 'planner';
    const [group, name = ''] = key.split('.');
    const setting = settingOfKey(key);
    const given = group === 'adapter' ? Object(request.train)[name] : setting && request[setting];
    return given === undefined ? 'planner' : 'flag';
  }
  return Object.fromEntries(
    Object.entries(explainRecipe(run, request, facts)).map(([key, { value, origin }]) => [
      key,
      { value, origin: originOf(key, origin) },
    ]),
  );
}

export function checkAdapterOverrides({ set = {} }: Request, { adapter }: Facts): void {
  for (const [key, value] of Object.entries(withoutUnset(set)))
    if (key.startsWith('adapter.') && !adapter?.rank && value !== rows.get(key)?.off)
      throw badOption(`Cannot set ${key}: this run has no LoRA adapters. Omit it.`);
}
