/** What commands that evaluate or export do first in a model with parts. */
import { findPart, noParts, trunkName } from '@murmuration/peer';
import { settingsOf } from '../run-of.ts';
import { fittingParts, type MeasureOptions, measureParts } from './measure-parts.ts';
import { catalogIn, type PartsPlace, withParts } from './parts-access.ts';

/** Whether the directory's model has parts. */
export async function hasParts(directory: string): Promise<boolean> {
  const catalog = await catalogIn(directory);
  catalog?.close();
  return catalog !== undefined;
}

/** Downloads what `modelPart` needs, unless it is here. Throws `PartsError`, and as `PartsAccess.open`. */
export async function downloadPart(place: PartsPlace, name: string): Promise<void> {
  const own = await settingsOf(place.directory).catch(() => undefined);
  if (!(await hasParts(place.directory))) throw noParts(place.directory, own);
  if (own && [own.name, trunkName].includes(name)) return;
  await withParts(place, { isAsked: false }, async (access) => {
    const part = name === trunkName ? undefined : findPart(access.catalog, name);
    await access.haveTrunk();
    if (part) await access.havePart(part);
  });
}

/** For each of the data, the name of the part with the lowest loss on a sample of it, whose weights are then here. */
export const chooseParts = (options: PartsPlace & MeasureOptions): Promise<readonly string[]> =>
  withParts(options, { isAsked: false }, async (access) => fittingParts(await measureParts(access, options)));
