/**
 * What paths stand for: files, folders with all that is below them, patterns. Paths are bytes, because a file's name
 * may be in any encoding. Links are followed once, after all else, so that a link never changes the order of the files.
 * With a selection, a ZIP that is named is a folder, too. One that is only found stays closed: it may be an old backup.
 */
import {
  type BigIntStats,
  type Dirent,
  globSync,
  lstatSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname, join as joinNames, resolve, sep } from 'node:path';
import { filesMax, folderDepthMax } from '../defaults.ts';
import { DocumentsError, type Reason, reasonOf } from '../errors.ts';
import type { LeftFile } from '../report.ts';
import { isOfExport, type SlackFolder, slackFolderAt } from '../source/slack-folder.ts';
import { archiveOf, inArchive, type ZipFolder, type ZipMember } from '../source/zip-archive.ts';
import { isPresent, zipFolderAt } from '../source/zip-folder.ts';
import { outputFolderReason, passedOverReason } from './passed-over.ts';

/** A path is text where its bytes are that, which takes less memory. */
export type FilePath = string | Buffer;

export interface FoundMember extends ZipMember {
  /** Such as `/home/ada/export.zip/Mail/Sent`. */
  readonly path: string;
}

export type FoundFile = FilePath | SlackFolder | FoundMember;

export interface FoundFiles {
  readonly files: readonly FoundFile[];
  /** Of all files together, on disk or unpacked. */
  readonly bytes: number;
  readonly left: readonly LeftFile[];
}

export const isFilePath = (file: FoundFile): file is FilePath =>
  typeof file === 'string' || Buffer.isBuffer(file);

export const pathOfFound = (file: FoundFile): string => (isFilePath(file) ? file.toString() : file.path);

export interface Entry {
  readonly path: string;
  readonly isFolder: boolean;
  /** Of a link: its real path. */
  readonly target?: string | undefined;
}

export interface Skip {
  readonly reason: Reason;
  /** Such a folder is searched all the same. */
  readonly mayHaveIncluded?: boolean;
  /** No later link, hard or symbolic, brings the file back. */
  readonly coversOtherNames?: boolean;
}

export interface Selection {
  skipOf(entry: Entry): Skip | undefined;
}

const join = (folder: Buffer, name: Buffer): Buffer =>
  Buffer.concat([folder, Buffer.from(folder.at(-1) === sep.charCodeAt(0) ? '' : sep), name]);

function reasonInSearch(error: unknown): Reason {
  const found = reasonOf(error);
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return { reason: 'broken symbolic link' };
  const isDenied = found.code === 'system-error' && (code === 'EACCES' || code === 'EPERM');
  return isDenied ? { ...found, reason: 'not readable: permission denied' } : found;
}

const tooDeep: Reason = { reason: `folders nested more than ${folderDepthMax} deep` };
const special: Reason = { reason: 'neither a file nor a folder' };

/** A file or folder is one, whatever names lead to it. */
const identityOf = ({ dev, ino }: BigIntStats): string => `${dev}/${ino}`;

class Search {
  readonly files: FoundFile[] = [];
  bytes = 0;
  readonly left: LeftFile[] = [];
  readonly #links: { readonly path: Buffer; readonly depth: number }[] = [];
  readonly #known = new Map<string, string>();
  readonly #selection: Selection | undefined;
  /** The report names such a folder, and not what is in it. */
  readonly #skippedFolders = new Set<string>();

  /** The ZIP files that are named, or that a named path leads into. */
  readonly #archives: ReadonlySet<string>;
  readonly #opened = new Map<string, ZipFolder | undefined>();
  readonly #members = new Set<string>();

  constructor(paths: readonly string[], selection: Selection | undefined) {
    this.#archives = new Set(selection ? paths.flatMap((path) => archiveOf(path) ?? []) : []);
    this.#selection = selection;
  }

  leave(path: FilePath, reason: Reason): void {
    const name = path.toString();
    if (!this.#skippedFolders.has(dirname(name))) this.left.push({ path: name, ...reason });
  }

  #selects(entry: Entry, identity?: string): boolean {
    const skip = this.#selection?.skipOf(entry);
    if (!skip) return true;
    this.leave(entry.path, skip.reason);
    if (skip.coversOtherNames && identity && !this.#known.has(identity))
      this.#known.set(identity, entry.path);
    if (entry.isFolder) this.#skippedFolders.add(entry.path);
    return entry.isFolder && !entry.target && skip.mayHaveIncluded === true;
  }

  /** Takes a path that is there, once. */
  take(path: Buffer, depth = 0, isInExport = false): void {
    try {
      if (this.#takeArchived(path.toString(), depth)) return;
      const own = lstatSync(path, { bigint: true });
      const isLink = own.isSymbolicLink();
      const stats = isLink ? statSync(path, { bigint: true }) : own;
      const name = path.toString();
      const target =
        isLink && (stats.isFile() || stats.isDirectory()) ? realpathSync.native(path) : undefined;
      if (!this.#selects({ path: name, isFolder: stats.isDirectory(), target }, identityOf(stats))) return;
      const known = this.#known.get(identityOf(stats));
      // Some file systems number nothing: all their files have 0.
      if (known !== undefined && stats.ino !== 0n) {
        if (known !== name)
          this.leave(path, { reason: `same file as ${known}`, code: 'duplicate', copyOf: known });
        return;
      }
      this.#known.set(identityOf(stats), name);
      if (stats.isDirectory()) this.#takeFolder(path, depth, isInExport);
      else if (stats.isFile()) this.#takeFile(Buffer.from(name).equals(path) ? name : path, stats.size);
      else this.leave(path, special);
    } catch (error) {
      if (error instanceof DocumentsError) throw error;
      this.leave(path, reasonInSearch(error));
    }
  }

  /** Returns whether the path is read as a folder of a ZIP, or as a file in one. */
  #takeArchived(path: string, depth: number): boolean {
    const archive = this.#archives.size > 0 ? archiveOf(path) : undefined;
    if (!archive || !this.#archives.has(archive)) return false;
    const whole = this.#opened.getOrInsertComputed(archive, zipFolderAt);
    const entry = archive === resolve(path) ? whole : inArchive(path);
    // The folder around it may be given, too.
    if (entry && depth === 0) this.#takeEntry(path, entry, 0);
    return entry !== undefined;
  }

  #takeEntry(path: string, entry: ZipFolder | ZipMember, depth: number): void {
    const isFolder = entry instanceof Map;
    if (this.#members.has(resolve(path)) || !this.#selects({ path, isFolder })) return;
    if (!isFolder) {
      this.#members.add(resolve(path));
      if (entry.isLink) this.leave(path, special);
      else this.#takeFile({ ...entry, path }, entry.size);
    } else if (depth > folderDepthMax) this.leave(path, tooDeep);
    else
      for (const [name, inner] of [...entry].sort(([one], [other]) => (one < other ? -1 : 1))) {
        const reason = passedOverReason(name);
        if (reason === undefined) this.#takeEntry(path + sep + name, inner, depth + 1);
        else this.leave(path + sep + name, reason);
      }
  }

  #takeFile(path: FoundFile, size: bigint | number): void {
    this.bytes += Number(size);
    if (this.files.push(path) > filesMax)
      throw new DocumentsError(`Too many files: the limit is ${filesMax}. Pass fewer folders.`, {
        code: 'too-much-text',
      });
  }

  #takeFolder(folder: Buffer, depth: number, isInExport: boolean): void {
    const skipped = depth > folderDepthMax ? tooDeep : outputFolderReason(folder.toString(), depth);
    if (skipped !== undefined) {
      this.leave(folder, skipped);
      return;
    }
    const slack = slackFolderAt(folder.toString(), depth === 0, (day) =>
      this.#selects({ path: joinNames(folder.toString(), day), isFolder: false }),
    );
    if (slack) this.#takeFile(slack, slack.size);
    for (const entry of listFolder(folder)) {
      const path = join(folder, entry.name);
      const name = entry.name.toString();
      if ((slack || isInExport) && isOfExport(name)) continue;
      const reason = passedOverReason(name);
      if (reason !== undefined) this.leave(path, reason);
      else if (entry.isSymbolicLink()) this.#links.push({ path, depth: depth + 1 });
      else this.take(path, depth + 1, slack !== undefined);
    }
  }

  followLinks(): void {
    for (let link = this.#links.shift(); link; link = this.#links.shift()) this.take(link.path, link.depth);
  }
}

const listFolder = (folder: Buffer): Dirent<Buffer>[] =>
  readdirSync(folder, { withFileTypes: true, encoding: 'buffer' })
    .map((entry) => ({ entry, name: entry.name.toString() }))
    .sort((left, right) => {
      if (left.name === right.name) return Buffer.compare(left.entry.name, right.entry.name);
      return left.name < right.name ? -1 : 1;
    })
    .map(({ entry }) => entry);

/** What a path names, or a pattern such as `texts/*.md` matches. */
export function namedBy(path: string): readonly string[] {
  if (archiveOf(path)) return isPresent(path) ? [path] : [];
  if (statSync(path, { throwIfNoEntry: false })) return [path];
  return /[*?[{]/.test(path)
    ? globSync(path)
        .filter((match) => statSync(match, { throwIfNoEntry: false })?.isFile())
        .sort()
    : [];
}

/**
 * Finds all files, each once, in an order that depends on their names only. Throws `DocumentsError` where there is
 * nothing at any path.
 */
export function findFiles(paths: readonly string[], selection?: Selection): FoundFiles {
  const search = new Search(paths, selection);
  const named = paths.map((path) => ({ path, found: namedBy(path) }));
  if (paths.length > 0 && named.every(({ found }) => found.length === 0))
    throw new DocumentsError(`Cannot read ${paths.join(', ')}: no such file or folder. Check the path.`, {
      code: 'no-documents',
      paths,
    });
  for (const { path, found } of named) {
    if (found.length === 0) search.leave(Buffer.from(path), { reason: 'no such file or folder' });
    for (const each of found) search.take(Buffer.from(each));
  }
  search.followLinks();
  return search;
}
