/** What commands that evaluate, export or found a part do first in a model with parts. */
import { findPart, noParts, trunkName } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { badOption } from '../errors.ts';
import { settingsOf } from '../run-of.ts';
import { fittingParts, type MeasureOptions, measureParts } from './measure-parts.ts';
import { catalogIn, type PartsPlace, withParts } from './parts-access.ts';

/** Whether the directory's model has parts. */
export async function hasParts(directory: string): Promise<boolean> {
  using catalog = await catalogIn(directory);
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

/** Downloads a model's trunk for a new part of this name. Throws `RunError` `bad-option` if the name is taken. */
export const trunkForPart = (place: PartsPlace, name: string): Promise<Trunk> =>
  withParts(place, { isAsked: true }, async (access) => {
    const { catalog } = access;
    if (catalog.parts().some((part) => part.name === name))
      throw badOption(
        `${catalog.trunk.run.name} has or had a part ${name}. Choose another --name, or ask that part's founder for its link and join it.`,
      );
    await access.haveTrunk();
    return catalog.trunk;
  });
