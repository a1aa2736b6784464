import type { Trunk } from '@murmuration/protocol';
import { badOption } from '../errors.ts';
import { type PartsPlace, withParts } from './parts-access.ts';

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
