/** Finds the test files, and groups them into jobs. A test is named `FILE`, or `FILE#ROW` if its file has rows. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Paths from `root`, with `/`, of the files below `folder` that match; none that is installed or built. */
export const filesIn = (root: string, folder: string, pattern: RegExp): string[] =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)).replaceAll('\\', '/'))
    .filter((path) => pattern.test(path) && !/(^|\/)(node_modules|dist|__pycache__|\.[^/]+)\//.test(path));

/** All files that git does not ignore. */
export const checkoutFiles = (root: string): string[] =>
  execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(root, file)))
    .sort();

export const findTests = (root: string): string[] =>
  [...filesIn(root, 'test', /\.test\.ts$/), ...filesIn(root, 'packages', /\/test\/.*\.test\.ts$/)].sort();

export const fileOf = (test: string): string => test.replace(/#.*/, '');

export const suites = ['quick', 'slow', 'release'] as const;
type Suite = (typeof suites)[number];

export const suiteOf = (test: string): Suite =>
  suites.find((suite) => fileOf(test).endsWith(`.${suite}.test.ts`)) ?? 'quick';

/** The file itself, or one test for each row that `NAME.rows.ts` beside it exports. */
async function testsIn(root: string, file: string): Promise<string[]> {
  const path = join(root, file.replace(/test\.ts$/, 'rows.ts'));
  const { rows = [] }: { rows?: string[] } = existsSync(path) ? await import(pathToFileURL(path).href) : {};
  return rows.length === 0 ? [file] : rows.map((row) => `${file}#${row}`);
}

export interface Choice {
  readonly suites: readonly string[];
  /** Parts of names. Without any, all tests of the suites are chosen. A whole path needs no suite. */
  readonly parts: readonly string[];
}

export async function chooseTests(root: string, files: readonly string[], choice: Choice): Promise<string[]> {
  const { parts } = choice;
  const named = files.filter(
    (file) => choice.suites.includes(suiteOf(file)) || parts.map(fileOf).includes(file),
  );
  const tests = (await Promise.all(named.map((file) => testsIn(root, file)))).flat();
  return tests.filter((test) => parts.length === 0 || parts.some((part) => test.includes(part)));
}

/** Enough to pay for loading a package, and little enough that the cores finish together. */
const [jobFilesMax, jobSecondsMax] = [48, 240];

/** Tests that share a process, longest first. The files of one package do; a release test or a row has its own. */
export function jobsOf(tests: readonly string[], measured: (test: string) => number | undefined): string[][] {
  const isAlone = (test: string): boolean => suiteOf(test) === 'release' || test !== fileOf(test);
  const guessOf = (test: string): number =>
    isAlone(test) ? jobSecondsMax : suiteOf(test) === 'slow' ? 4 : 1;
  const secondsOf = (job: readonly string[]): number =>
    job.reduce((sum, test) => sum + (measured(test) ?? guessOf(test)), 0);
  const jobs: string[][] = [];
  for (const group of Map.groupBy(tests, (test) =>
    isAlone(test) ? test : /^packages\/[^/]+|^test/.exec(test)?.[0],
  ).values())
    for (const [index, test] of group.entries()) {
      const job = index > 0 && jobs.at(-1);
      if (job && job.length < jobFilesMax && secondsOf([...job, test]) <= jobSecondsMax) job.push(test);
      else jobs.push([test]);
    }
  return jobs.sort((a, b) => secondsOf(b) - secondsOf(a));
}
