/** Remembers that a test passed until a file that it depends on changes. */
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hashFiles } from '../hash-files.ts';

export interface PassedBefore {
  has(test: string): boolean;
  record(test: string, hasPassed: boolean): void;
}

/** `inputs` has the files of each test. */
export function openPassedBefore(root: string, inputs: ReadonlyMap<string, readonly string[]>): PassedBefore {
  const path = join(root, 'node_modules/.cache/murmuration/passed-tests.tsv');
  mkdirSync(dirname(path), { recursive: true });
  const lines = readFileSync(path, { encoding: 'utf8', flag: 'a+' }).split('\n');
  const passed = new Map(lines.map((line) => line.split('\t') as [test: string, key: string]));

  const stampOf = (file: string): number | undefined =>
    statSync(join(root, file), { throwIfNoEntry: false })?.ctimeMs;
  const files = [...new Set([...inputs.values()].flat())];
  const stamps = new Map(files.map((file) => [file, stampOf(file)]));
  const hashes = new Map(files.map((file) => [file, hashFiles(root, [file])]));
  const keyOf = (test: string): string =>
    hash('sha256', `${process.version} ${inputs.get(test)?.map((file) => hashes.get(file))}`);

  return {
    has: (test) => passed.get(test) === keyOf(test),
    record(test, hasPassed) {
      // After an edit during the run, nobody knows which version passed.
      const counts = hasPassed && inputs.get(test)?.every((file) => stampOf(file) === stamps.get(file));
      appendFileSync(path, `${test}\t${counts ? keyOf(test) : ''}\n`);
    },
  };
}
