/**
 * Recognizes data that were saved again. A sketch has hashes of what the readers decode, so no format changes it.
 *
 * Unrelated data share boilerplate and common rows, so only hashes that occur once count. Whatever its frequency, a value
 * occurs exactly once in an independent sample with a probability of about 1/e at most: a majority is no coincidence.
 */
import { hash } from 'node:crypto';
import { markOfCopy } from '../batches/rows/row-marks.ts';
import { sketchMatch } from '../defaults.ts';

/** Whether so many shared hashes show a copy, of so many that the smaller side has. */
type Rule = (shared: number, of: number) => boolean;

const most: Rule = (shared, of) => shared >= sketchMatch.hashesMin && shared > of / 2 + Math.sqrt(of);

const rules = {
  /** Images, wide array rows and long documents, which are never equal by chance. */
  samples: (shared, of) =>
    shared >= Math.min(of, sketchMatch.samplesMin) && shared > of * sketchMatch.samplesShare,
  records: most,
  lines: most,
  phrases: most,
  rows: most,
  /** Of consecutive rows. */
  sequences: most,
  /** The values of a column, and the rows of a table, in any order. */
  columns: (shared, of) => shared > Math.max(1, of / 2),
  tables: (shared) => shared > 0,
} satisfies Record<string, Rule>;

type Kind = keyof typeof rules;
const kinds = Object.keys(rules) as readonly Kind[];

/** Sorted hashes by kind. */
export type StoredSketch = Readonly<Record<string, BigUint64Array>>;

export const hashOf = (content: string | Uint8Array): bigint =>
  hash('sha256', content, 'buffer').readBigUInt64LE();

/** A hash of hashes in any order. */
export const sumOf = (hashes: readonly bigint[]): bigint =>
  BigInt.asUintN(
    64,
    hashes.reduce((sum, each) => sum + each, 0n),
  );

function includes(sorted: BigUint64Array, wanted: bigint): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as bigint) < wanted) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === wanted;
}

export class Sketch {
  /** For a row, one that is made of two rows. How many of these match shows how many rows match by chance. */
  readonly decoys: Map<bigint, bigint> = new Map();
  /** Then stored hashes of the same bytes may differ. */
  hasGuessedEncoding = false;
  /** The file of each hash; `undefined` once it has been repeated. */
  readonly #files = new Map<Kind, Map<bigint, string | undefined>>();
  readonly #added = new Set<string>();

  /** The same hashes again, as from one table in two formats, are no repetition. */
  add(kind: Kind, file: string, hashes: readonly bigint[]): void {
    const key = `${kind} ${sumOf(hashes)}`;
    if (this.#added.has(key)) return;
    this.#added.add(key);
    const files = this.#files.getOrInsert(kind, new Map());
    for (const each of hashes) files.set(each, files.has(each) && kind !== 'samples' ? undefined : file);
  }

  get stored(): StoredSketch {
    return Object.fromEntries(kinds.map((kind) => [kind, BigUint64Array.from(this.#unique(kind)).sort()]));
  }

  /** A file with contents of other data, which are given by their sketch or by the marks that a privacy budget has. */
  fileSharing(other: StoredSketch | BigUint64Array): string | undefined {
    for (const kind of kinds) {
      const theirs = other instanceof BigUint64Array ? other : other[kind];
      const file = theirs?.length ? this.#fileSharing(kind, theirs) : undefined;
      if (file !== undefined) return file;
    }
    return undefined;
  }

  #unique(kind: Kind): readonly bigint[] {
    return [...(this.#files.get(kind) ?? [])].filter(([, file]) => file !== undefined).map(([each]) => each);
  }

  #fileSharing(kind: Kind, theirs: BigUint64Array): string | undefined {
    const fileOf = (each: bigint): string | undefined => this.#files.get(kind)?.get(each);
    const isShared = (each: bigint | undefined): boolean =>
      each !== undefined && includes(theirs, each) && !includes(theirs, markOfCopy(each, 1));
    const all = this.#unique(kind);
    const files = [...Map.groupBy(all, fileOf).values()].filter(
      ({ length }) => length >= sketchMatch.fileHashesMin && length < all.length,
    );
    for (const ours of [all, ...files]) {
      const shared = ours.filter(isShared);
      if (shared[0] === undefined) continue;
      const byChance = ours.filter((each) => isShared(this.decoys.get(each))).length;
      const excess = shared.length - byChance;
      const isSignificant = excess > sketchMatch.deviations * Math.sqrt(byChance);
      if (isSignificant && rules[kind](excess, Math.min(ours.length, theirs.length) - byChance))
        return fileOf(shared[0]);
    }
    return undefined;
  }
}
