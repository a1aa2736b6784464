/**
 * Which collections are presumed to be of the same people although no record matches: a new export changes every hash.
 * Data of the same peer or from an overlapping path are, until the owner declares a new cohort. Unlike a match of records,
 * this presumption can be revoked, so it is kept apart from it, in each collection's file `links`.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type Collection, collectionIds, type Edge, reach, related, touchingIn } from './collections.ts';
import { namesOf, overlapWith } from './data-paths.ts';
import { JsonLines } from './json-lines.ts';
import { unlinkedPaths } from './protected-paths.ts';

export interface Link {
  /** Where the collection was read from. */
  readonly paths?: readonly string[];
  /** Collections that are presumed to be of the same people. */
  readonly same?: readonly string[];
  /** Collections that the owner has declared to be of other people. */
  readonly other?: readonly string[];
}

export const linksOf = (folder: string, id: string): JsonLines<Link> =>
  new JsonLines<Link>(join(folder, id, 'links'), {
    isValid: ({ paths, same, other }) => Array.isArray(paths ?? same ?? other),
    remedy:
      'Delete the line. The next start restores it from the copy in the data directory or the privacy account.',
  });

type Copies = Required<Pick<Link, 'paths'>>;

/** Each line has paths whose contents were recognized as the same. */
export const copiesIn = (ledger: string): JsonLines<Copies> =>
  new JsonLines<Copies>(join(ledger, 'copies.jsonl'), {
    isValid: ({ paths }) => Array.isArray(paths),
    remedy: 'Delete the line. The next start of each private peer restores it.',
  });

function withCopies(ledger: string, paths: readonly string[]): readonly string[] {
  const overlaps = overlapWith(paths);
  const lines = copiesIn(ledger).read();
  return [...paths, ...lines.flatMap((line) => (line.paths.some(overlaps) ? line.paths : []))];
}

/** Changes whenever a collection or a link is added. */
export const versionOf = (ledger: string): string =>
  collectionIds(ledger)
    .map((id) => `${id} ${statSync(join(ledger, id, 'links'), { throwIfNoEntry: false })?.size}`)
    .join();

export interface CohortInit {
  readonly ledger: string;
  /** All that the ledger has. */
  readonly collections: readonly Collection[];
  readonly marks: BigUint64Array;
  readonly paths: readonly string[];
  /** The collections of the peer's own folder. */
  readonly own: readonly string[];
  /** Has no effect on records for which it was declared before. */
  readonly isNew: boolean;
}

export interface Cohort {
  /** All whose spending counts for the data. */
  readonly collections: readonly Collection[];
  /** What the data's own collection has to record, so that others find the same. */
  readonly links: readonly Link[];
}

export function cohortOf({ ledger, collections, marks, paths, own, isNew }: CohortInit): Cohort {
  const links = collections.flatMap(({ id }) =>
    linksOf(ledger, id)
      .read()
      .map((link) => ({ id, ...link })),
  );
  const edges = (kind: 'same' | 'other'): readonly Edge[] =>
    links.flatMap((link) => (link[kind] ?? []).map((id) => [link.id, id] as const));
  const touching = touchingIn(collections);
  const matched = new Set(related(collections, marks).map(({ id }) => id));
  const unmatched = (ids: Iterable<string>): readonly string[] =>
    [...new Set(ids)].filter((id) => !matched.has(id)).sort();

  const overlaps = overlapWith(withCopies(ledger, paths));
  const fromPaths = links.filter((link) => link.paths?.some(overlaps)).map(({ id }) => id);
  const isOfUnknownOrigin =
    matched.size === 0 && fromPaths.length === 0 && unlinkedPaths(ledger).some(overlaps);
  const withoutPaths = collections.filter(({ id }) => !links.some((link) => link.id === id && link.paths));
  const presumed = unmatched([
    ...own,
    ...fromPaths,
    ...(isOfUnknownOrigin ? withoutPaths.map(({ id }) => id) : []),
  ]);

  const declared = edges('other').filter((edge) => edge.some((id) => matched.has(id)));
  const others = reach(unmatched(declared.flat()), touching, matched);
  const found = reach([...matched, ...presumed], [...touching, ...edges('same')], others);
  const declares = isNew && !links.some(({ id, other }) => other && matched.has(id));
  const same = presumed.filter((id) => found.has(id));
  return {
    collections: collections.filter(({ id }) => (declares ? matched : found).has(id)),
    links: [
      ...(declares ? [{ other: unmatched(found) }] : same.length > 0 ? [{ same }] : []),
      ...(paths.length > 0 ? [{ paths: namesOf(paths) }] : []),
    ],
  };
}
