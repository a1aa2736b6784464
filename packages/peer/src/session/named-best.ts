/** R157: The best round that a peer names once it is done, if it has overfitted since. */
import type { RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { notableRise } from '../defaults.ts';
import { restoresBest } from '../history/agreed-round.ts';
import { getJson, putJson } from '../json-settings.ts';
import { bestOf, measuredRounds } from '../measured-rounds.ts';

const setting = 'improving-since';
const namedSetting = 'named-best';

/** An earlier round has learned nothing of the present data. */
interface Since {
  readonly round: number;
  readonly revision?: string | undefined;
}

/** Call it for each contribution; `round` is the first that can have it. */
export function namedBest(
  {
    store,
    run,
  }: { readonly store: Pick<Store, 'metrics' | 'getSetting' | 'putSetting'>; readonly run: RunConfig },
  { improving, ...now }: Since & { readonly improving: boolean },
): number | undefined {
  if (!restoresBest(run)) return undefined;
  const saved = getJson<Since>(store, setting);
  const since = saved && saved.revision === now.revision ? saved : now;
  if (since !== saved) putJson(store, setting, since);
  const rounds = improving ? [] : measuredRounds(store, since.round);
  const [best, last] = [bestOf(rounds), rounds.at(-1)];
  const hasRisen = best && last && last.loss > notableRise * best.loss;
  const named = hasRisen || isBestOutdated(store) ? best?.round : undefined;
  if (named !== (getJson<number | null>(store, namedSetting) ?? undefined))
    putJson(store, namedSetting, named ?? null);
  return named;
}

/** A peer names its best round before the last ones exist. If one of those is notably better, it must contribute once more to say so. */
export function isBestOutdated(store: Pick<Store, 'metrics' | 'getSetting'>): boolean {
  const named = getJson<number | null>(store, namedSetting);
  const [first, ...later] = named ? measuredRounds(store, named) : [];
  return first !== undefined && later.some(({ loss }) => notableRise * loss < first.loss);
}
