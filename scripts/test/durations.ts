/** How long each test took with `--record`. The records are committed: they decide the first tier, and the order of jobs. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { FileResult } from './run-files.ts';
import { fileOf } from './test-files.ts';

type Duration = Pick<FileResult, 'file' | 'seconds' | 'cpuSeconds'>;

/** A file takes longer with all its cases than with a sample. */
const records = {
  sample: new URL('durations.tsv', import.meta.url),
  all: new URL('durations-all.tsv', import.meta.url),
};
type Cases = keyof typeof records;

export function readDurations(cases: Cases): Map<string, Duration> {
  const [, ...rows] = readFileSync(records[cases], 'utf8')
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split('\t'));
  return new Map(
    rows.map(([seconds, cpu, file = '']) => [
      file,
      { file, seconds: Number(seconds), cpuSeconds: Number(cpu) },
    ]),
  );
}

/** A table, longest first. */
export const tableOf = (durations: readonly Duration[]): string[] => [
  'seconds\tCPU\ttest',
  ...durations
    .toSorted((a, b) => b.seconds - a.seconds)
    .map(({ file, seconds, cpuSeconds }) => `${seconds.toFixed(1)}\t${cpuSeconds.toFixed(1)}\t${file}`),
];

/** Tests that did not run keep their duration, if their file is among `files`. */
export function recordDurations(cases: Cases, files: readonly string[], results: readonly Duration[]): void {
  const durations = readDurations(cases);
  for (const result of results) durations.set(result.file, result);
  const kept = [...durations.values()].filter(({ file }) => files.includes(fileOf(file)));
  writeFileSync(records[cases], `${tableOf(kept).join('\n')}\n`);
}
