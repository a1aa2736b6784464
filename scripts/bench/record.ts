/**
 * `--record`. A benchmark measures each side through `Sides`, which adds it to `unfinished.json` in the benchmark's
 * folder. At the end that file gets the figures, and becomes `results.json`. A later recording reuses the sides of
 * either file, if its source and inputs are the same. A side that it leaves out may be carried over from another source.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { writeWholeFile } from '@murmuration/system';
import { hashFiles } from '../hash-files.ts';
import { processorName } from '../processor.ts';
import { checkoutFiles } from '../test/test-files.ts';
import { checkout, digestOf, sourceFiles, sourceOf } from './source.ts';

export interface Sides {
  /** Measures a side, unless it is recorded. */
  once<Value>(key: string, measure: () => Promise<Value>): Promise<Value>;
  /** The last record of a side that is left out, if it has the same inputs. The page names its commit. */
  carriedOver<Value>(key: string): Value | undefined;
  /** Only then can their times be compared. */
  shareProcessor(one: string, other: string): boolean;
}

export const unrecorded: Sides = {
  once: (_, measure) => measure(),
  carriedOver: () => undefined,
  shareProcessor: () => true,
};

interface RecordedSide {
  readonly processor: string;
  /** Present if it was carried over from another source. */
  readonly commit?: string;
  readonly value: unknown;
}

export interface Results {
  /** Rounded figures from the page as `commit` published it. They have no hashes or sides, and are never reused. */
  readonly isTranscribed?: true;
  readonly commit: string;
  readonly version: string;
  /** Several, if the recording was resumed on another machine. */
  readonly processor: string;
  readonly options: readonly string[];
  /** Hashes: of the code, and of the data and options that affect a side. */
  readonly source: string;
  readonly inputs: string;
  readonly figures?: object;
  readonly sides: Record<string, RecordedSide>;
}

export interface Recording extends Sides {
  /** Whether `results.json` is of this source and these very options. */
  readonly isFinished: boolean;
  finish(figures: object): void;
}

const ofMachine = ['--python', '--keep'];
/** These select sides, and change none. */
const selectors = [
  '--jobs',
  '--sides',
  '--setting',
  '--skip',
  '--parts',
  '--cases',
  '--tables',
  '--turns',
  '--xquad',
];

const without = (flags: readonly string[], words: readonly string[]): string[] =>
  words.filter((word, at) => !flags.includes(word) && !flags.includes(words[at - 1] ?? ''));

function contentOf(path: string): string {
  if (statSync(path).isFile()) return digestOf(readFileSync(path, 'latin1'));
  const isData = (file: string): boolean => file !== 'README.md' && statSync(join(path, file)).isFile();
  return hashFiles(path, readdirSync(path).filter(isData));
}

export const readResults = (file: string): Results | undefined =>
  existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;

function cleanCommit(name: string, root: string): string {
  const git = (...words: readonly string[]): string =>
    execFileSync('git', words, { cwd: root, encoding: 'utf8' });
  const changed = git('status', '--porcelain', '-z', '--no-renames', '--untracked-files=all')
    .split('\0')
    .map((line) => line.slice(3));
  const read = (file: string): string =>
    existsSync(join(root, file)) ? readFileSync(join(root, file), 'utf8') : '';
  const dirty = sourceFiles(name, [...checkoutFiles(root), ...changed], read).find((file) =>
    changed.includes(file),
  );
  if (dirty) throw new Error(`Cannot record ${name}: ${dirty} has uncommitted changes. Commit them.`);
  return git('rev-parse', 'HEAD').trim();
}

/** Throws unless the figures will be those of a commit. */
export function startRecording(
  name: string,
  given: readonly string[],
  root: string = checkout,
  processor: string = processorName(),
): Recording {
  const words = without(
    ofMachine,
    given.flatMap((word) => /^(--[\w-]+)=(.*)/.exec(word)?.slice(1) ?? word),
  );
  if (words.includes('--quick'))
    throw new Error('Cannot record: quick figures are no results. Omit --quick.');
  if (words.includes('--murmur'))
    throw new Error('Cannot record: an existing installation may have another source. Omit --murmur.');
  const paths = words.filter((word) => isAbsolute(word) || existsSync(word));
  const options = words.map((word) => (paths.includes(word) ? 'PATH' : word));
  const commit = cleanCommit(name, root);
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const source = sourceOf(name, root);
  const inputs = digestOf(
    without(selectors, words).map((word) => (existsSync(word) ? contentOf(word) : word)),
  );
  const at = (file: string): string => join(root, 'scripts/bench', name, file);
  const earlier = ['results.json', 'unfinished.json']
    .map((file) => readResults(at(file)))
    .map((results) => (results?.inputs === inputs ? results : undefined));
  const [finished, unfinished] = earlier.map((results) => (results?.source === source ? results : undefined));
  const sides = { ...finished?.sides, ...unfinished?.sides };
  const processors = new Set<string>();

  function save(file: string, figures?: object): void {
    if (sourceOf(name, root) !== source)
      throw new Error(`Cannot record ${name}: its source changed while it ran. Run it again.`);
    const on = [...processors].join(' and ') || processor;
    const text = JSON.stringify(
      { commit, version, processor: on, options, source, inputs, figures, sides },
      (_, value) =>
        typeof value === 'string' && (paths.includes(value) || isAbsolute(value)) ? 'PATH' : value,
      2,
    );
    writeWholeFile(at(file), `${text}\n`, { temporary: at('results.draft') });
  }

  return {
    isFinished: finished?.options.join() === options.join(),
    async once<Value>(key: string, measure: () => Promise<Value>): Promise<Value> {
      if (sides[key]?.commit) delete sides[key];
      if (sides[key]) console.log(`${key}: already recorded`);
      sides[key] ??= { processor, value: await measure() };
      processors.add(sides[key].processor);
      save('unfinished.json');
      return sides[key].value as Value;
    },
    carriedOver<Value>(key: string): Value | undefined {
      const last = earlier.findLast((results) => results?.sides[key]);
      if (last?.sides[key]) sides[key] ??= { commit: last.commit, ...last.sides[key] };
      if (sides[key]) processors.add(sides[key].processor);
      return sides[key]?.value as Value | undefined;
    },
    shareProcessor: (one, other) => sides[one]?.processor === sides[other]?.processor,
    finish(figures) {
      save('results.json', figures);
      rmSync(at('unfinished.json'), { force: true });
    },
  };
}
