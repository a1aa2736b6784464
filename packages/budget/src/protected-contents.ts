import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { copiesIn, linksOf } from './cohorts.ts';
import { readCollections } from './collections.ts';
import { namesOf } from './data-paths.ts';
import { diskError } from './errors.ts';
import { findCopy } from './fingerprints.ts';
import { findByBytes, type ProtectedPath, protectedLines, unlinkedPaths } from './protected-paths.ts';
import { keepSketch, nameOf, readSketch, type Sketch, versionsIn } from './sketch-files.ts';

/** The files and folders that change when a ledger protects more data. */
export const protectionFiles = (ledger: string): readonly string[] =>
  ['protected.jsonl', 'sketches', 'pending'].map((name) => join(ledger, name));

/** All methods throw `BudgetError` `disk`. */
export class ProtectedContents {
  readonly #ledger: string;
  /** Each once, with its last guarantee; the newest first. */
  readonly paths: readonly ProtectedPath[];

  constructor(ledger: string) {
    this.#ledger = ledger;
    const lines = protectedLines(ledger).read();
    this.paths = [...new Map(lines.map(({ path, privacy }) => [path, { path, privacy }])).values()].reverse();
  }

  /** All that were ever given, in words. */
  get guarantees(): readonly string[] {
    return protectedLines(this.#ledger)
      .read()
      .map(({ privacy }) => privacy);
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

  /** The protected paths that had a file with the bytes of one among the data, wherever they are now. */
  pathsWithSameBytes(data: readonly string[]): readonly string[] {
    return protectedLines(this.#ledger)
      .read()
      .flatMap(({ path, files }) => (findCopy(data, new Set(files)) ? [path] : []));
  }

  /** Keeps one sketch for these paths together. */
  keep(data: readonly string[], sketch: Sketch): void {
    const folders = namesOf(data).map((path) => this.#folderOf(path));
    const [first] = folders;
    if (first === undefined) return;
    try {
      for (const folder of folders) mkdirSync(folder, { recursive: true, mode: 0o700 });
      keepSketch(first, sketch);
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

  /** Gives one budget to a protected path and its copy, whose records may have other marks. Neither needs to have one yet. */
  shareBudget(original: string, copy: readonly string[]): void {
    if (namesOf(copy).includes(original)) return;
    try {
      copiesIn(this.#ledger).include([{ paths: [original, ...namesOf(copy)] }]);
    } catch (error) {
      throw diskError(error, this.#ledger);
    }
  }

  #pathsOf(id: string): readonly string[] {
    const linked = linksOf(this.#ledger, id)
      .read()
      .flatMap(({ paths = [] }) => paths);
    return linked.length > 0 ? linked : unlinkedPaths(this.#ledger);
  }

  #folderOf(path: string): string {
    return join(this.#ledger, 'sketches', nameOf(path));
  }
}
