/**
 * Which data a spending is of. A collection has the marks of records that were new when it was made, and names the
 * collections that its data touched: what was spent of one of them counts for all that hang together. So a record that
 * stays while others come and go keeps what was spent of it, and each mark is stored about once.
 */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { flushFolderSync, removeTree, whenFreeSync, writeWholeFile } from '@murmuration/system';
import { areSameData, without } from './marks.ts';

export interface Collection {
  readonly id: string;
  readonly marks: BigUint64Array;
  readonly touched: readonly string[];
}

const isId = (name: string): boolean => /^[0-9a-f]{32}$/.test(name);

function readMarks(path: string): BigUint64Array {
  const bytes = whenFreeSync(() => readFileSync(path));
  return new BigUint64Array(bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length));
}

const readCollection = (ledger: string, id: string): Collection => ({
  id,
  marks: readMarks(join(ledger, id, 'marks')),
  touched: JSON.parse(
    whenFreeSync(() => readFileSync(join(ledger, id, 'touched'), 'utf8')),
  ) as readonly string[],
});

export const collectionIds = (ledger: string): readonly string[] =>
  existsSync(ledger) ? readdirSync(ledger).filter(isId).sort() : [];

export const readCollections = (ledger: string): readonly Collection[] =>
  collectionIds(ledger).map((id) => readCollection(ledger, id));

/** A collection comes whole or not at all; where two processes make the same, one of them does. */
export function writeCollection(ledger: string, { id, marks, touched }: Collection): void {
  if (existsSync(join(ledger, id))) return;
  const made = join(ledger, `new-${randomBytes(8).toString('hex')}`);
  mkdirSync(made, { recursive: true, mode: 0o700 });
  const write = (name: string, contents: string | Uint8Array): void =>
    writeWholeFile(join(made, name), contents, { temporary: join(made, `${name}.new`), mode: 0o600 });
  write('marks', bytesOf(marks));
  write('touched', JSON.stringify(touched));
  flushFolderSync(made);
  try {
    whenFreeSync(() =>
      existsSync(join(ledger, id)) ? removeTree(made) : renameSync(made, join(ledger, id)),
    );
  } catch (error) {
    removeTree(made);
    if (!existsSync(join(ledger, id))) throw error;
  }
  flushFolderSync(ledger);
}

export type Edge = readonly [string, string];

/** All that edges lead to, in either direction, without passing one that is `barred`. */
export function reach(
  from: Iterable<string>,
  edges: readonly Edge[],
  barred = new Set<string>(),
): Set<string> {
  const found = new Set([...from].filter((id) => !barred.has(id)));
  for (const id of found)
    for (const [one, two] of edges) {
      const next = one === id ? two : two === id ? one : undefined;
      if (next !== undefined && !barred.has(next)) found.add(next);
    }
  return found;
}

export const touchingIn = (collections: readonly Collection[]): readonly Edge[] =>
  collections.flatMap(({ id, touched }) => touched.map((each) => [id, each] as const));

/** Those that are of the same data, and all that hang together with them. */
export function related(collections: readonly Collection[], marks: BigUint64Array): readonly Collection[] {
  const same = collections.filter((each) => areSameData(marks, each.marks)).map(({ id }) => id);
  const found = reach(same, touchingIn(collections));
  return collections.filter(({ id }) => found.has(id));
}

const hangTogether = (collections: readonly Collection[], some: readonly Collection[]): boolean => {
  const all = related(collections, some[0]?.marks ?? new BigUint64Array());
  return some.every((each) => all.includes(each));
};

const bytesOf = (marks: BigUint64Array): Uint8Array =>
  new Uint8Array(marks.buffer, marks.byteOffset, marks.byteLength);

/** The collection that spendings of these records are counted in; it may have to be written. */
export function collectionOf(collections: readonly Collection[], marks: BigUint64Array): Collection {
  const touched = collections.filter((each) => areSameData(marks, each.marks));
  const rest = collections.reduce((left, each) => without(left, each.marks), marks);
  const [first] = touched;
  if (first && rest.length === 0 && hangTogether(collections, touched)) return first;
  const ids = touched.map(({ id }) => id);
  const hash = createHash('sha256').update(ids.join()).update('\0').update(bytesOf(rest));
  return { id: hash.digest('hex').slice(0, 32), marks: rest, touched: ids };
}
