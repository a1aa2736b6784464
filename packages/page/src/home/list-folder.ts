import { readdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expandHome } from '@murmuration/system';
import { entriesMax } from './defaults.ts';
import { HomeProblem } from './problem.ts';
import type { Folder } from './requests.ts';

const { compare } = new Intl.Collator(undefined, { numeric: true });
const folded = (name: string): string => name.normalize().toLowerCase();
const isFolder = (path: string): Promise<boolean> =>
  stat(path).then(
    (stats) => stats.isDirectory(),
    () => false,
  );

async function places(): Promise<readonly string[]> {
  const drives =
    process.platform === 'win32'
      ? [...'CDEFGHIJKLMNOPQRSTUVWXYZ'].map((letter) => `${letter}:\\`)
      : ['/Volumes', '/media', '/run/media'];
  const exists = await Promise.all(drives.map(isFolder));
  return [homedir(), ...drives.filter((_, at) => exists[at])];
}

/** As a path is typed, or copied from Explorer, which adds quotes. */
export const typedPath = (typed: string): string =>
  expandHome(typed.replace(/^\s*"(.*)"\s*$/, '$1'), homedir());

/** Without hidden entries. A relative path begins in the user's folder. */
export async function listFolder(typed: string, filter: string): Promise<Folder> {
  const path = resolve(homedir(), typedPath(typed));
  const all = await readdir(path, { withFileTypes: true }).catch(({ message }: Error) => {
    throw new HomeProblem('folder', message);
  });
  const entries = all
    .filter(({ name }) => !name.startsWith('.') && folded(name).includes(folded(filter)))
    .sort((one, other) => Number(one.isFile()) - Number(other.isFile()) || compare(one.name, other.name));
  const shown = entries
    .slice(0, entriesMax)
    .map(async ({ name }) => ({ name, path: join(path, name), isFolder: await isFolder(join(path, name)) }));
  return {
    path,
    parent: dirname(path) === path ? undefined : dirname(path),
    entries: await Promise.all(shown),
    count: entries.length,
    places: await places(),
  };
}
