/**
 * What has been read, on disk, in columns that only grow. `index.jsonl` says what made them on its first line, then one
 * file on each: what it was, and which part of each column it takes. A line is written after the parts that it names.
 * So whatever ended the last process, the columns are cut behind the last file of the index, and reading goes on there.
 * `half-read.json` tells how much of the next file stands behind it.
 */

import { existsSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { textSettingsOf } from '@murmuration/base';
import type { FileMark, ReadFile } from '@murmuration/documents';
import { removeTree, throwIfHeld, whenFreeSync } from '@murmuration/system';
import { commitEveryMs, formatVersion, writtenPieceBytes } from '../defaults.ts';
import { diskError } from '../errors.ts';
import { Column, type Ends, type Extent, type SplitColumn } from './column.ts';
import { noText, type TextCounts } from './file-writer.ts';
import { keepFilesRead } from './files-read.ts';
import { type HalfRead, readHalfRead, removeHalfRead, writeHalfRead } from './half-read.ts';

/** What decides what text becomes, as JSON; files that were made otherwise are read again. */
export interface Making {
  readonly vocabulary: number;
  readonly begin: number | undefined;
  readonly end: number | undefined;
  readonly learnsAll: boolean;
}

export interface StoredFile<Name extends string = SplitColumn> extends TextCounts {
  readonly file: ReadFile;
  /** It has the text of another file, and nothing of its own. */
  readonly isDouble?: boolean;
  readonly extents: Readonly<Record<Name, Extent>>;
}

const ofEach = <Name extends string, Value>(
  names: readonly Name[],
  of: (name: Name) => Value,
): Readonly<Record<Name, Value>> =>
  Object.fromEntries(names.map((name) => [name, of(name)])) as Record<Name, Value>;

export type Columns<Name extends string = SplitColumn> = Readonly<Record<Name, Column>>;

const isSame = (stored: FileMark, mark: FileMark): boolean =>
  resolve(stored.path) === resolve(mark.path) &&
  stored.size === mark.size &&
  stored.modifiedMs === mark.modifiedMs &&
  stored.isIncluded === mark.isIncluded &&
  isDeepStrictEqual(stored.alignedWith, mark.alignedWith) &&
  isDeepStrictEqual(textSettingsOf(stored), textSettingsOf(mark));

const firstLineOf = (making: Making): string => JSON.stringify({ version: formatVersion, ...making });

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

interface Index<Name extends string> {
  readonly files: readonly StoredFile<Name>[];
  /** Where its last whole line ends. */
  readonly end: number;
}

/** The files of an index whose parts are all there; `undefined` where another way made them, or it is missing or damaged. */
function readIndex<Name extends string>(
  directory: string,
  making: string,
  names: readonly Name[],
): Index<Name> | undefined {
  try {
    const path = join(directory, 'index.jsonl');
    if (!existsSync(path)) return undefined;
    const bytes = readFileSync(path);
    const end = bytes.lastIndexOf('\n') + 1;
    const [first, ...lines] = bytes.toString('utf8', 0, end).split('\n');
    if (first !== making) return undefined;
    const sizes = ofEach(names, (name) => sizeOf(join(directory, name)));
    const files = lines
      .slice(0, -1)
      .map((line) => JSON.parse(line) as StoredFile<Name>)
      .filter(({ extents }) => names.every((name) => extents[name].end <= sizes[name]));
    return { files, end };
  } catch (error) {
    throwIfHeld(error, directory);
    return undefined;
  }
}

export class TokenStore<Name extends string = SplitColumn> {
  readonly directory: string;
  readonly columns: Columns<Name>;
  /** Where the parts of whole files ended when it was opened. */
  readonly filesEnd: Ends<Name>;
  readonly #names: readonly Name[];
  readonly #index: Column;
  readonly #files: Map<string, StoredFile<Name>>;
  #half: HalfRead<Name> | undefined;
  #waiting: StoredFile<Name>[] = [];
  #committedMs = performance.now();

  private constructor(directory: string, making: string, names: readonly Name[]) {
    this.directory = directory;
    this.#names = names;
    const found = readIndex(directory, making, names);
    try {
      if (!found) {
        keepFilesRead(directory);
        removeTree(directory);
      }
      mkdirSync(directory, { recursive: true });
    } catch (error) {
      throw diskError(error, 'make', directory);
    }
    this.columns = ofEach(names, (name) => new Column(join(directory, name)));
    const { files = [], end = 0 } = found ?? {};
    this.#files = new Map(files.map((stored) => [resolve(stored.file.path), stored]));
    this.filesEnd = ofEach(names, (name) =>
      files.reduce((last, { extents }) => Math.max(last, extents[name].end), 0),
    );
    const half = readHalfRead<Name>(directory);
    const isThere = (name: Name): boolean =>
      half?.starts[name] === this.filesEnd[name] && half.ends[name] <= this.columns[name].size;
    if (half && names.every(isThere)) this.#half = half;
    for (const name of names) this.columns[name].cut((this.#half?.ends ?? this.filesEnd)[name]);
    this.#index = new Column(join(directory, 'index.jsonl'));
    this.#index.cut(end);
    if (!found) this.#index.append(Buffer.from(`${making}\n`));
  }

  /** Opens a folder, or makes it anew where it was made otherwise. Throws `CorpusError`. */
  static open<Name extends string>(
    directory: string,
    making: Making,
    names: readonly Name[],
  ): TokenStore<Name> {
    const { copy, old } = besides(directory);
    // A copy takes the place once it is whole; the old one goes out of the way before.
    if (!existsSync(directory) && existsSync(old) && existsSync(copy)) renameSync(copy, directory);
    for (const left of [copy, old]) removeTree(left);
    return new TokenStore(directory, firstLineOf(making), names);
  }

  /** Whether `open` would keep what a folder has. */
  static isMadeBy(directory: string, making: Making): boolean {
    return readIndex(directory, firstLineOf(making), []) !== undefined;
  }

  /** The file as it was read, unless it has changed. */
  find(mark: FileMark): StoredFile<Name> | undefined {
    const stored = this.#files.get(resolve(mark.path));
    return stored && isSame(stored.file, mark) ? stored : undefined;
  }

  get files(): Iterable<StoredFile<Name>> {
    return this.#files.values();
  }

  /** Bytes of all columns. */
  get size(): number {
    return this.#names.reduce((sum, name) => sum + this.columns[name].size, 0);
  }

  /** The ends of all columns: where the next file begins. */
  get ends(): Ends<Name> {
    return ofEach(this.#names, (name) => this.columns[name].size);
  }

  #extentsFrom(starts: Ends<Name>): StoredFile<Name>['extents'] {
    return ofEach(this.#names, (name) => ({ start: starts[name], end: this.columns[name].size }));
  }

  /** Keeps what was appended since `starts` as that of a file. */
  add(file: ReadFile, counts: TextCounts, starts: Ends<Name>): StoredFile<Name> {
    return this.#note({ file, ...counts, extents: this.#extentsFrom(starts) });
  }

  addDouble(file: ReadFile): void {
    this.#note({ file, ...noText, extents: this.#extentsFrom(this.ends), isDouble: true });
  }

  #note(stored: StoredFile<Name>): StoredFile<Name> {
    this.#files.set(resolve(stored.file.path), stored);
    this.#waiting.push(stored);
    // What is known of a half of it must not go before the whole is safe.
    if (this.#half || performance.now() - this.#committedMs >= commitEveryMs) this.commit();
    this.#forgetHalf();
    return stored;
  }

  /** What is there of a file that the last process was at, unless it has changed. */
  findHalf(mark: FileMark): HalfRead<Name> | undefined {
    return this.#half && isSame(this.#half.mark, mark) ? this.#half : undefined;
  }

  /** Keeps the part of a file that was appended since `starts`. */
  noteHalf(half: Omit<HalfRead<Name>, 'ends'>): void {
    this.commit();
    this.#half = { ...half, ends: this.ends };
    writeHalfRead(this.directory, this.#half);
  }

  #forgetHalf(): void {
    if (this.#half) removeHalfRead(this.directory);
    this.#half = undefined;
  }

  cut(ends: Ends<Name>): void {
    this.#forgetHalf();
    for (const name of this.#names) this.columns[name].cut(ends[name]);
  }

  /** From here on a killed process loses nothing. */
  commit(): void {
    for (const name of this.#names) this.columns[name].write();
    for (const stored of this.#waiting) this.#index.append(Buffer.from(`${JSON.stringify(stored)}\n`));
    this.#index.write();
    this.#waiting = [];
    this.#committedMs = performance.now();
  }

  /** The same for a machine that loses power. */
  flush(): void {
    for (const name of this.#names) this.columns[name].flush();
    this.commit();
    this.#index.flush();
  }

  close(): void {
    for (const name of this.#names) this.columns[name].close();
    this.#index.close();
  }

  /** Writes some of the files into a store that takes the place of this one, which is closed. */
  copyOnly(files: readonly StoredFile<Name>[], making: Making): TokenStore<Name> {
    const { copy: copied, old } = besides(this.directory);
    const copy = TokenStore.open(copied, making, this.#names);
    const piece = Buffer.allocUnsafe(writtenPieceBytes);
    try {
      for (const { file, extents, ...counts } of files) {
        const starts = copy.ends;
        for (const name of this.#names)
          for (let at = extents[name].start; at < extents[name].end; at += piece.length) {
            const part = piece.subarray(0, extents[name].end - at);
            this.columns[name].read(part, at);
            copy.columns[name].append(part);
          }
        copy.add(file, counts, starts);
      }
      for (const { file, isDouble } of this.files) if (isDouble) copy.addDouble(file);
      copy.flush();
    } catch (error) {
      copy.close();
      removeTree(copied);
      throw error;
    }
    copy.close();
    this.close();
    whenFreeSync(() => renameSync(this.directory, old));
    whenFreeSync(() => renameSync(copied, this.directory));
    return TokenStore.open(this.directory, making, this.#names);
  }
}

/** Where a store is copied to, and moved away to, while it is compacted. */
export const besides = (directory: string): { readonly copy: string; readonly old: string } => ({
  copy: `${directory}.copy`,
  old: `${directory}.old`,
});
