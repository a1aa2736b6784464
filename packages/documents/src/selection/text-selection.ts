/**
 * Which files below the given paths are text to train on. `findFiles` walks, and asks about each path. `--exclude` decides
 * first, then `--include`, then the ignore files from the path's folder up to the given one, then its name or its link.
 */

import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { FileSettings } from '@murmuration/base';
import { patternsOf, withHint } from '@murmuration/base';
import { isTrashFolder } from '../discarded/folder-names.ts';
import type { Reason } from '../errors.ts';
import { archiveOf } from '../source/zip-archive.ts';
import { accountDataReason } from './account-data.ts';
import { withoutBlanketRules } from './blanket-rules.ts';
import { ChatAttachments } from './chat-attachments.ts';
import { idlePatternsShown } from './defaults.ts';
import { type FilePattern, fullName } from './file-pattern.ts';
import { type Entry, namedBy, type Selection, type Skip } from './find-files.ts';
import { folderOfPattern, upFrom } from './folders.ts';
import { IgnoredPaths } from './ignored-paths.ts';
import { isAboutData, notProseReason } from './passed-over.ts';
import { PatternList } from './pattern-list.ts';

export interface SelectionOptions extends FileSettings {
  /** Of text that is only measured: nothing but `exclude` leaves a file out. */
  readonly isEvaluationSet?: boolean | undefined;
}

/** The last folder is the given one, which is read whatever its name. */
const trashReason = (folders: readonly string[]): Reason | undefined =>
  folders.slice(0, -1).some((folder) => isTrashFolder(basename(folder)))
    ? { reason: 'ignored as a trash folder', code: 'trash' }
    : undefined;

const excludedBy = ({ words, pattern }: FilePattern): Reason => ({
  reason: `excluded by ${words}`,
  code: 'excluded',
  pattern,
});

export class TextSelection implements Selection {
  readonly #exclude: PatternList;
  readonly #include: PatternList;
  readonly #isEvaluationSet: boolean;
  readonly #named = new Set<string>();
  /** What the patterns among the paths match, by the folders in which they search. */
  readonly #matches = new Map<string, readonly string[]>();
  /** The given folders, by their real paths. */
  readonly #places = new Map<string, string>();
  readonly #ignored = new IgnoredPaths((text, folder) => this.#amended(text, folder));
  readonly #attachments = new ChatAttachments();
  readonly #followed = new Set<string>();
  /** Given and followed folders with more than links. */
  readonly #withFiles = new Set<string>();
  readonly #withProse = new Set<string>();
  readonly #withOther = new Set<string>();
  #withoutProse: ReadonlySet<string> = new Set();
  readonly #warnings: string[] = [];

  constructor(paths: readonly string[], options: SelectionOptions) {
    const { exclude = [], include = [] } = patternsOf(options);
    this.#exclude = new PatternList('exclude', exclude);
    this.#include = new PatternList('include', include);
    this.#isEvaluationSet = options.isEvaluationSet ?? false;
    for (const path of paths) this.#give(path);
  }

  #give(path: string): void {
    const found = namedBy(path).map((each) => resolve(each));
    if (found.length === 0) return;
    const isNamed = found[0] === resolve(path);
    const place = isNamed ? resolve(path) : folderOfPattern(path);
    if (isNamed || notProseReason(basename(path))) for (const each of found) this.#named.add(each);
    if (!isNamed) this.#matches.set(place, found.concat(this.#matches.get(place) ?? []));
    if (!archiveOf(place) && statSync(place).isDirectory())
      this.#places.set(realpathSync.native(place), place);
  }

  get warnings(): readonly string[] {
    const all = [...this.#exclude.all, ...this.#include.all];
    // An excluded path stays saved when its data move, beside the new one.
    const moved = new Set(all.flatMap(({ hasMatched, path }) => (hasMatched && path ? basename(path) : [])));
    const roots = [...this.#named, ...this.#matches.keys()].map((root) => fullName(root, true));
    const isFormer = (path: string): boolean =>
      moved.has(basename(path)) && !roots.some((root) => path.startsWith(root));
    const idle = all.filter(({ hasMatched, path }) => !hasMatched && !(path && isFormer(path)));
    return [
      ...idle
        .slice(0, idlePatternsShown)
        .map(({ words, pattern }) =>
          withHint(
            `the pattern ${pattern} matches no file`,
            `Check ${words}: \`murmur data show\` lists the paths.`,
          ),
        ),
      ...(idle.length > idlePatternsShown ? [`In all, ${idle.length} patterns match no file.`] : []),
      ...this.#warnings,
    ];
  }

  /** After a search: a folder with only logs, for example, was given for those. Returns whether to search again. */
  admitFoldersWithoutProse(): boolean {
    this.#withoutProse = this.#withOther.difference(this.#withProse);
    for (const folder of this.#withoutProse)
      this.#warnings.push(`${folder} contains no prose, so its other files, such as logs, are read.`);
    return this.#withoutProse.size > 0;
  }

  includes(path: string, isFolder: boolean): boolean {
    return this.#matching(this.#include, path, isFolder) !== undefined;
  }

  skipOf({ path: given, isFolder, target }: Entry): Skip | undefined {
    const path = resolve(given);
    const chain = this.#chainOf(path);
    const skip =
      this.#markedSkip(chain, isFolder) ?? (target ? this.#linkSkip(chain, isFolder, target) : undefined);
    if (target && isFolder && !skip) this.#followed.add(path);
    if (this.#isEvaluationSet || chain.length === 1 || (isFolder && !skip) || isAboutData(basename(path)))
      return skip;
    const root = chain.at(-1) as string;
    if (!target && !notProseReason(basename(path))) this.#withFiles.add(this.#ownerOf(chain));
    const reason = skip || this.includes(path, isFolder) ? undefined : notProseReason(basename(path));
    (reason ? this.#withOther : this.#withProse).add(root);
    return reason && !this.#withoutProse.has(root) ? { reason } : skip;
  }

  /** From a path up to the given one that it was found by. */
  #chainOf(path: string): readonly string[] {
    const all = upFrom(path);
    const named = all.findIndex((each) => this.#named.has(each));
    const end = named >= 0 ? named : all.findLastIndex((each) => this.#matches.has(each));
    return all.slice(0, Math.max(0, end) + 1);
  }

  #ownerOf(chain: readonly string[]): string {
    return chain.slice(1).find((folder) => this.#followed.has(folder)) ?? (chain.at(-1) as string);
  }

  #matching(patterns: PatternList, given: string, isFolder: boolean): FilePattern | undefined {
    if (patterns.all.length === 0) return undefined;
    const path = resolve(given);
    const rootOf = (): string =>
      upFrom(isFolder ? path : dirname(path)).findLast(
        (each) => this.#named.has(each) || this.#matches.has(each),
      ) ?? dirname(path);
    return patterns.match(path, isFolder, rootOf);
  }

  #markedSkip([path = '', ...folders]: readonly string[], isFolder: boolean): Skip | undefined {
    const isIncluded = this.includes(path, isFolder);
    const excluding = this.#matching(this.#exclude, path, isFolder);
    if (excluding) return { reason: excludedBy(excluding), coversOtherNames: Boolean(excluding.path) };
    const reason =
      !isIncluded &&
      !this.#isEvaluationSet &&
      (this.#ignored.reasonFor(path, isFolder, folders) ??
        this.#attachments.reasonFor(path, isFolder, folders) ??
        trashReason(isFolder ? [path, ...folders] : folders) ??
        [path, ...folders].slice(0, -1).map(accountDataReason).find(Boolean));
    return reason ? { reason, mayHaveIncluded: this.#include.all.length > 0 } : undefined;
  }

  #amended(text: string, folder: string): string {
    if (this.#chainOf(folder).length > 1) return text;
    const amended = withoutBlanketRules(
      text,
      folder,
      this.#named.has(folder) ? undefined : this.#matches.get(folder),
    );
    if (amended !== text)
      this.#warnings.push(
        withHint(
          `${join(folder, '.gitignore')} ignores all of the data, so rules such as * are not applied`,
          'To leave files out, use --exclude or an .ignore file.',
        ),
      );
    return amended;
  }

  /** A link may lead out if a pattern matches it, or if its folder consists of links. */
  #linkSkip(chain: readonly string[], isFolder: boolean, real: string): Skip | undefined {
    const [path = ''] = chain;
    const place = upFrom(real).find((folder) => this.#places.has(folder));
    const target = place ? join(this.#places.get(place) as string, relative(place, real)) : real;
    const excluding = this.#matching(this.#exclude, target, isFolder);
    if (excluding) return { reason: excludedBy(excluding) };
    if (this.#isEvaluationSet || chain.length === 1 || this.includes(path, isFolder)) return undefined;
    if (place) return this.#markedSkip(this.#chainOf(target), isFolder);
    const isOnPurpose =
      !this.#named.has(chain.at(-1) as string) || !this.#withFiles.has(this.#ownerOf(chain));
    return isOnPurpose
      ? undefined
      : { reason: { reason: 'a link that leads out of the given folders', code: 'outside-link' } };
  }
}
