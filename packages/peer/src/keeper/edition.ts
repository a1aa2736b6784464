import type { Cid } from '@murmuration/base';
import { editionIdOf } from '@murmuration/protocol';
import type { Catalog, ListedPart, PartState } from './catalog.ts';
import { PartsError } from './errors.ts';

/** Stands for the trunk without a part; no part can have this name. */
export const trunkName = 'trunk';

/** Letters of a run's id that tell apart two parts of one name. */
const suffixLength = 8;

export interface EditionPart extends ListedPart {
  readonly state: PartState;
}

/** The offered parts, by name. */
export interface Edition {
  readonly id: Cid;
  readonly parts: readonly EditionPart[];
}

/**
 * Anybody can found a part of any name. Where two have the same, both get a suffix, which no name can imitate. Withdrawn
 * parts count, or a stranger's part would answer in their place.
 */
export function editionOf(catalog: Pick<Catalog, 'trunk' | 'parts'>): Edition {
  const parts = [...Map.groupBy(catalog.parts(), ({ name }) => name).values()]
    .flatMap((alike) =>
      alike.length === 1
        ? alike
        : alike.map((part) => ({ ...part, name: `${part.name}+${part.runId.slice(-suffixLength)}` })),
    )
    .filter((part): part is EditionPart => part.state !== undefined)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const states = parts.map(({ runId, state }) => [runId, state.tensors] as const);
  return { id: editionIdOf(catalog.trunk.runId, states), parts };
}

/** By its name or its run's id. Throws `PartsError` `unknown-part`. */
export function findPart(catalog: Pick<Catalog, 'trunk' | 'parts'>, wanted: string): EditionPart {
  const { parts } = editionOf(catalog);
  const found = parts.find(({ name, runId }) => name === wanted || runId === wanted);
  if (found) return found;
  const known = catalog.parts().filter(({ name, runId }) => name === wanted || runId === wanted);
  const problem = known.some(({ state }) => state)
    ? `Several parts are or were called ${wanted}.`
    : known.length > 0
      ? `The part ${wanted} was withdrawn.`
      : `No part ${JSON.stringify(wanted)} is offered.`;
  const names = [...parts.map(({ name }) => name), trunkName];
  throw new PartsError(`${problem} Choose from: ${names.join(', ')}.`, {
    code: 'unknown-part',
    part: wanted,
  });
}
