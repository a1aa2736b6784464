/** What the ledger knows of the contents of protected paths: sketches of their last versions, and the marks of budgets. */
import { hash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { removeFile, writeWholeFile } from '@murmuration/files';
import { linksOf } from './cohorts.ts';
import { collectionIds, readCollections } from './collections.ts';
import { namesOf } from './data-paths.ts';
import { BudgetError, diskError } from './errors.ts';
import {
  findByBytes,
  guaranteesIn,
  type ProtectedPath,
  protectedPaths,
  unlinkedPaths,
} from './protected-paths.ts';

/** Of each path, at up to a few MB each. The records of older versions are still known by their marks. */
const versionsMax = 8;

/** Sorted hashes by kind. */
type Sketch = Readonly<Record<string, BigUint64Array>>;

const nameOf = (text: string): string => hash('sha256', text).slice(0, 32);

function readSketch(path: string): Sketch {
  try {
    return JSON.parse(readFileSync(path, 'utf8'), (_, value) =>
      typeof value === 'string'
        ? new BigUint64Array(new Uint8Array(Buffer.from(value, 'base64')).buffer)
        : value,
    );
  } catch (cause) {
    throw new BudgetError(
      `${path}: this file of the privacy ledger is damaged. Delete it, then start the peer that uses the data with --privacy.`,
      { code: 'disk', path },
      { cause },
    );
  }
}

/** All methods throw `BudgetError` `disk`. */
export class ProtectedContents {
  readonly #ledger: string;
  /** The newest first. */
  readonly paths: readonly ProtectedPath[];

  constructor(ledger: string) {
    this.#ledger = ledger;
    this.paths = protectedPaths(ledger);
  }

  /** All that were ever given, in words. */
  get guarantees(): readonly string[] {
    return guaranteesIn(this.#ledger);
  }

  /** Paths that were protected before ledgers had sketches. */
  get unsketched(): readonly ProtectedPath[] {
    return this.paths.filter(({ path }) => !existsSync(this.#folderOf(path)));
  }

  /** As `protectedPathIn`. Unrelated tables of categories share their phrases, so sketches judge tables where they can. */
  findByBytes(data: readonly string[]): ProtectedPath | undefined {
    const hasSketch = (path: string): boolean => existsSync(this.#folderOf(path)) || existsSync(path);
    return findByBytes(
      this.#ledger,
      data,
      (path, file) => !(/\.(csv|tsv|tab)$/i.test(file) && hasSketch(path)),
    );
  }

  /** Keeps one sketch for these paths together. */
  keep(data: readonly string[], sketch: Sketch): void {
    const text = JSON.stringify(sketch, (_, value) =>
      value instanceof BigUint64Array ? Buffer.from(value.slice().buffer).toString('base64') : value,
    );
    const folders = namesOf(data).map((path) => this.#folderOf(path));
    const [first] = folders;
    if (first === undefined) return;
    try {
      for (const folder of folders) mkdirSync(folder, { recursive: true, mode: 0o700 });
      const file = join(first, `${nameOf(text)}.json`);
      if (!existsSync(file))
        writeWholeFile(file, text, { temporary: join(first, randomUUID()), mode: 0o600 });
      for (const old of versionsIn(first).slice(versionsMax)) removeFile(old);
    } catch (error) {
      throw diskError(error, this.#ledger);
    }
  }

  /** The protected paths for whose sketch or marks `fileSharing` returns a file. */
  *originals(fileSharing: (known: Sketch | BigUint64Array) => string | undefined): Generator<ProtectedPath> {
    for (const original of this.paths)
      for (const version of versionsIn(this.#folderOf(original.path))) {
        const copy = fileSharing(readSketch(version));
        if (copy !== undefined) yield { ...original, copy };
      }
    for (const { id, marks } of readCollections(this.#ledger)) {
      const from = this.#pathsOf(id);
      const original = this.paths.find(({ path }) => from.includes(path));
      const copy = original && fileSharing(marks);
      if (original && copy !== undefined) yield { ...original, copy };
    }
  }

  /** Makes the spending of a protected path count for a copy, whose records may have other marks. */
  shareBudget(original: string, copy: readonly string[]): void {
    if (namesOf(copy).includes(original)) return;
    for (const id of collectionIds(this.#ledger))
      if (this.#linkedTo(id).includes(original))
        linksOf(this.#ledger, id).include([{ paths: namesOf(copy) }]);
  }

  #linkedTo(id: string): readonly string[] {
    return linksOf(this.#ledger, id)
      .read()
      .flatMap(({ paths = [] }) => paths);
  }

  #pathsOf(id: string): readonly string[] {
    const linked = this.#linkedTo(id);
    return linked.length > 0 ? linked : unlinkedPaths(this.#ledger);
  }

  #folderOf(path: string): string {
    return join(this.#ledger, 'sketches', nameOf(path));
  }
}

/** The newest first. */
const versionsIn = (folder: string): readonly string[] =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.endsWith('.json'))
    .map((name) => join(folder, name))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
