/**
 * A folder that is there whole or not at all. It is filled under another name. What was there before makes room only if
 * it is an earlier export that nobody has touched: a list of its files is among them.
 */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  type Stats,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { MiB, sha256 } from '@murmuration/base';
import {
  answerOf,
  diskError,
  flushFolder,
  isRunning,
  makeFolder,
  removeTree,
  whenFree,
} from '@murmuration/system';
import { RunError } from '../../errors.ts';

/** The file with the facts of an export, and what files it has. */
const listName = 'murmuration.json';

/** Of smaller files it is known whether somebody has changed them, of larger ones only their size. */
const hashedBytesMax = 1 * MiB;

/** What systems put into every folder that somebody looks at. */
const ofSystems = ['.DS_Store', 'Thumbs.db', 'desktop.ini'];

/** Files by their paths in a folder, with slashes, and what tells whether one has changed. */
type FileList = Readonly<Record<string, string>>;

function listFiles(folder: string): FileList {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap(
    (entry): [string, string][] => {
      const path = join(entry.parentPath, entry.name);
      const name = path.slice(join(folder, '/').length).replaceAll('\\', '/');
      if (entry.isDirectory() || ofSystems.includes(entry.name) || name === listName) return [];
      const { size } = lstatSync(path);
      const isHashed = entry.isFile() && size <= hashedBytesMax;
      return [[name, isHashed ? sha256(readFileSync(path)).toHex() : `${size} bytes`]];
    },
  );
  return Object.fromEntries(files.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function readList(folder: string): FileList | undefined {
  const files = answerOf(() => JSON.parse(readFileSync(join(folder, listName), 'utf8')).files);
  return typeof files === 'object' && files !== null ? files : undefined;
}

function lookAt(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTDIR') throw error;
    throw new RunError(
      `Cannot export to ${path}: a parent of that path is a file. Choose another location.`,
      { code: 'store-exists', path },
    );
  }
}

/** Throws `RunError` `store-exists` for a place where somebody has something else than an export of ours. */
export function checkPlace(path: string): void {
  const found = lookAt(path);
  if (!found) return;
  const refuse = (what: string): RunError =>
    new RunError(`Cannot export to ${path}: ${what}. Choose another folder, or move this one.`, {
      code: 'store-exists',
      path,
    });
  if (!found.isDirectory()) throw refuse('it is not a folder');
  const [first] = readdirSync(path).filter((name) => !ofSystems.includes(name));
  if (first === undefined) return;
  const list = readList(path);
  if (!list) throw refuse(`it contains ${first} and is not an earlier export`);
  const files = listFiles(path);
  const changed = Object.keys(files).find((name) => files[name] !== list[name]);
  if (changed !== undefined) throw refuse(`${changed} was added or changed since the earlier export`);
}

/** Puts a finished folder into its place. */
async function moveInto(path: string, finished: string): Promise<void> {
  checkPlace(path);
  const old = existsSync(path) ? `${finished}.replaced` : undefined;
  if (old !== undefined) await whenFree(() => renameSync(path, old));
  try {
    await whenFree(() => renameSync(finished, path));
  } catch (error) {
    if (old !== undefined) renameSync(old, path);
    throw error;
  }
  await flushFolder(dirname(path));
  if (old !== undefined) removeTree(old);
}

/** Makes the folder in which something is written that will be at a path; those of processes that died are removed. */
function openWorkplace(path: string): string {
  const [folder, start] = [dirname(path), `${basename(path)}.unfinished-`];
  makeFolder(folder);
  for (const name of readdirSync(folder)) {
    const pid = name.startsWith(start)
      ? Number(name.slice(start.length).replace(/\.replaced$/, ''))
      : Number.NaN;
    if (pid > 0 && (pid === process.pid || !isRunning(pid))) removeTree(join(folder, name));
  }
  const workplace = join(folder, `${start}${process.pid}`);
  mkdirSync(workplace);
  return workplace;
}

/** Runs `work` in a temporary folder beside `path`. The system's error for a full disk names no file, so this adds it. */
async function inWorkplace(path: string, work: (folder: string) => Promise<void>): Promise<void> {
  let folder: string | undefined;
  try {
    folder = openWorkplace(path);
    await work(folder);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw code === 'ENOSPC' || code === 'EDQUOT' ? diskError(error, 'export to', path) : error;
  } finally {
    if (folder !== undefined) removeTree(folder);
  }
}

/**
 * Makes a folder of what `fill` writes, and of `facts` about it in `murmuration.json`. Throws `RunError` `store-exists`
 * for a place where something else is. When it fails, nothing has changed.
 */
export async function writeWholeFolder(
  place: string,
  facts: Readonly<Record<string, unknown>>,
  fill: (folder: string) => Promise<void>,
): Promise<void> {
  const path = resolve(place);
  checkPlace(path);
  await inWorkplace(path, async (folder) => {
    await fill(folder);
    const list = { ...facts, files: listFiles(folder) };
    writeFileSync(join(folder, listName), `${JSON.stringify(list, undefined, 2)}\n`, { flush: true });
    await flushFolder(folder);
    await moveInto(path, folder);
  });
}

/** The same for a single file, which takes the place of any earlier one. */
export async function writeWhole(place: string, fill: (file: string) => Promise<void>): Promise<void> {
  const path = resolve(place);
  await inWorkplace(path, async (folder) => {
    const file = join(folder, 'file');
    await fill(file);
    await whenFree(() => renameSync(file, path));
    await flushFolder(dirname(path));
  });
}
