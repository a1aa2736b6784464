/**
 * Notices an exclusion that has stopped applying. A peer records which files it leaves out and which it reads. If one
 * of the first kind disappears while one of the second kind appears, they may be the same, and only the owner knows.
 */
import { hash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve, win32 } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { DocumentsError } from '../errors.ts';
import { filesBelow, inArchive } from '../source/zip-archive.ts';
import { isPresent } from '../source/zip-folder.ts';
import { leftOutMarksMax } from './defaults.ts';
import { pathOfFound } from './find-files.ts';
import { type FoundTexts, findTexts } from './find-texts.ts';
import { hasWildcard, isWithin } from './folders.ts';
import { hasIgnoreFile } from './ignore-files.ts';
import { type ChosenFiles, namesIn } from './moved-exclusions.ts';

interface LeftOut {
  readonly path: string;
  /** Absent if an ignore file leaves it out. */
  readonly pattern?: string | undefined;
  /** It has left the data, and nothing took its place. Only a file with its name or a mark is suspected. */
  readonly isAbsent?: boolean;
  readonly marks?: readonly string[];
}

export interface SelectedFiles {
  readonly left: readonly LeftOut[];
  /** Digests of name and size, which a move does not change. */
  readonly read: readonly string[];
}

/** `old` was left out, and may be any of `count` files, most likely `path`. */
export interface Lapse {
  readonly old: string;
  readonly path: string;
  readonly count: number;
}

const nameOf = ({ path }: LeftOut): string => namesIn(path.normalize()).at(-1) ?? '';
const oneOfEachName = (all: readonly LeftOut[]): LeftOut[] => [
  ...new Map(all.map((each) => [nameOf(each), each])).values(),
];

/** By these a file is recognized without opening it. A copy keeps the first, and a renaming the others. */
function factsOf(path: string): readonly (string | 0 | undefined)[] {
  const member = inArchive(path);
  if (member && 'crc' in member)
    return [`${basename(path)}/${member.size}`, member.size && `${member.size}#${member.crc}`];
  const { size, mtimeMs, ino, birthtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return [
    `${basename(path)}/${size}`,
    size && `${size} ${mtimeMs}`,
    ino && birthtimeMs && `${ino}:${birthtimeMs}`,
  ];
}

const marksOf = (path: string): string[] =>
  factsOf(path).flatMap((fact) => (fact ? hash('sha256', fact, 'base64').slice(0, 12) : []));

function* marksBelow(path: string): Generator<string> {
  try {
    const entry = inArchive(path);
    if (entry instanceof Map) {
      if (existsSync(path)) yield* marksOf(path);
      for (const [name] of filesBelow(entry)) yield* marksOf(join(path, name));
    } else if (entry || !lstatSync(path).isDirectory()) yield* marksOf(path);
    else for (const name of readdirSync(path)) yield* marksBelow(join(path, name));
  } catch {
    // What is excluded need not be readable.
  }
}

/** A pattern such as `*.part` is about a type, and whoever changes a file's extension means to. */
const leftOutOf = ({ left }: FoundTexts): readonly LeftOut[] =>
  left.flatMap(({ path, code, pattern }) => {
    if (pattern && !/^\*\.[^/]*$/.test(pattern))
      return { path, pattern, marks: [...marksBelow(path).take(leftOutMarksMax)] };
    return code === 'ignore-file' ? { path } : [];
  });

/** A key backup and version 0.8.0 have only the patterns. Those with a folder's name may not outlast a move. */
function presumed(data: readonly string[], saved: ChosenFiles): SelectedFiles {
  const hasMoved = !isDeepStrictEqual(saved.data, data);
  const isInData = (path: string): boolean => data.some((root) => isWithin(path, root));
  const left = (saved.exclude ?? [])
    .filter((path) => namesIn(path).length > 1 && !(isInData(path) && (hasWildcard(path) || isPresent(path))))
    .map((path) => ({
      path,
      pattern: path,
      isAbsent: !isInData(path) && !(hasMoved && win32.isAbsolute(path)),
    }));
  return { left: oneOfEachName(left), read: [] };
}

/** Those of `before` that are not left out any more, at their place or elsewhere. */
function lostOf(before: readonly LeftOut[], now: readonly LeftOut[]): readonly LeftOut[] {
  const [old, kept] = [new Set(before.map(({ path }) => path)), new Set(now.map(({ path }) => path))];
  const arrived = Map.groupBy(
    now.filter(({ path }) => !old.has(path)),
    nameOf,
  );
  const globs = new Set(now.map(({ pattern = '' }) => nameOf({ path: pattern })).filter(hasWildcard));
  const marks = new Set(now.filter(({ path }) => !old.has(path)).flatMap((each) => each.marks ?? []));
  return before.filter(
    (each) =>
      !kept.has(each.path) &&
      !arrived.get(nameOf(each))?.pop() &&
      !globs.has(nameOf(each)) &&
      !each.marks?.some((mark) => marks.has(mark)),
  );
}

function* recognized(news: readonly string[], left: readonly LeftOut[]): Generator<Lapse, undefined> {
  const byMark = new Map(left.flatMap(({ path, marks = [] }) => marks.map((mark) => [mark, path] as const)));
  for (const path of byMark.size > 0 ? news : []) {
    const old = marksOf(path)
      .map((mark) => byMark.get(mark))
      .find(Boolean);
    if (old) yield { old, path, count: 1 };
  }
}

function suspected(
  news: readonly string[],
  lost: readonly LeftOut[],
  data: readonly string[],
): Lapse | undefined {
  const byName = new Map(lost.map((each) => [nameOf(each), each]));
  const namesakeOf = (file: string): LeftOut | undefined => {
    const depth = namesIn(data.find((root) => isWithin(file, root)) ?? '').length;
    return namesIn(file.normalize())
      .slice(Math.max(0, depth - 1))
      .map((name) => byName.get(name))
      .find(Boolean);
  };
  const path = lost.length > 0 && (news.find(namesakeOf) ?? news[0]);
  if (!path) return undefined;
  const old =
    namesakeOf(path) ?? lost.find((each) => each.pattern && !each.isAbsent && !isPresent(each.path));
  return old && { old: old.path, path, count: news.length };
}

/**
 * Returns a lapse, or else what to record for the next time, if anything is left out. `moved` has all files that are
 * recognized as ones that were left out.
 */
export function compareSelection(
  chosen: ChosenFiles & { readonly saved: ChosenFiles },
  recorded: SelectedFiles | undefined,
  isConfirmed: boolean,
): { readonly lapse?: Lapse; readonly moved?: readonly Lapse[]; readonly selected?: SelectedFiles } {
  const [data, { exclude, saved }] = [(chosen.data ?? []).map((path) => resolve(path)), chosen];
  const before = recorded ?? presumed(data, saved);
  if (before.left.length === 0 && !exclude && !data.some(hasIgnoreFile)) return {};
  let found: FoundTexts;
  try {
    found = findTexts(data, chosen);
  } catch (error) {
    // The engine reports it.
    if (error instanceof DocumentsError) return {};
    throw error;
  }
  const [left, files, patterns] = [leftOutOf(found), found.files.map(pathOfFound), new Set(exclude)];
  // To remove a pattern, or to edit an ignore file in its place, is the owner's answer.
  const binding = (isConfirmed ? [] : before.left).filter(({ path, pattern }) =>
    pattern ? patterns.has(pattern) : !data.some((root) => isWithin(path, root)),
  );
  const [read, known] = [files.map((file) => marksOf(file)[0] as string), new Set(before.read)];
  const [news, lost] = [files.filter((_, at) => !known.has(read[at] as string)), lostOf(binding, left)];
  const moved = [...recognized(news, binding)];
  const lapse = moved[0] ?? suspected(news, lost, data);
  if (lapse) return { lapse, moved };
  const absent = lost.filter(({ pattern }) => pattern).map((each) => ({ ...each, isAbsent: true }));
  return { selected: { left: [...left, ...oneOfEachName(absent)], read } };
}
