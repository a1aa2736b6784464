/** Finds the test files, and sorts them by what they need. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** Paths from `root`, with `/`, of the files below `folder` that match; none that is installed or built. */
export const filesIn = (root: string, folder: string, pattern: RegExp): string[] =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)).replaceAll('\\', '/'))
    .filter((path) => pattern.test(path) && !/(^|\/)(node_modules|dist|__pycache__|\.[^/]+)\//.test(path));

export const findTests = (root: string): string[] =>
  [...filesIn(root, 'test', /\.test\.ts$/), ...filesIn(root, 'packages', /\/test\/.*\.test\.ts$/)].sort();

export const isSlow = (file: string): boolean => file.endsWith('.slow.test.ts');

/** Enough to pay for loading a package, and few enough that the lanes end together. */
const batchFilesMax = 24;

/** Files that share a process: those of one package. A slow file has its own. */
export function batchesOf(files: readonly string[]): string[][] {
  const groups = Map.groupBy(files, (file) =>
    isSlow(file) ? file : /^packages\/[^/]+|^test/.exec(file)?.[0],
  );
  return [...groups.values()].flatMap((group) => [
    ...Map.groupBy(group, (_, index) => Math.floor(index / batchFilesMax)).values(),
  ]);
}

const startOfPeer =
  /\b(createPeer|createNetwork|startMurmur|PeerProcess|entryFile)\b|murmur\.js|surface\.ts|harness\/(internet|lan)/;
const relativeImport = /^(?:import (?!type )|\} from )[^']*'(\.[^']+)'/gm;

/** Whether the file, or test code that it imports, starts peers, network nodes or the command. Those run in real time. */
export function startsPeers(path: string, seen: Set<string> = new Set()): boolean {
  if (seen.has(path) || !existsSync(path)) return false;
  seen.add(path);
  const code = readFileSync(path, 'utf8');
  return (
    startOfPeer.test(code) ||
    [...code.matchAll(relativeImport)].some(
      ([, imported = '']) => !imported.includes('/src/') && startsPeers(join(dirname(path), imported), seen),
    )
  );
}
