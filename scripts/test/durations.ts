/** How long each test took with `--record`. The record is committed: it decides the order of jobs, and their sizes. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { FileResult } from './run-files.ts';
import { fileOf } from './test-files.ts';

type Duration = Pick<FileResult, 'file' | 'seconds' | 'cpuSeconds'>;

const record = new URL('durations.tsv', import.meta.url);
/** Shorter tests do not change the schedule. */
const recordedSecondsMin = 5;

export function readDurations(): Map<string, Duration> {
  const [, ...rows] = readFileSync(record, 'utf8')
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
export function recordDurations(files: readonly string[], results: readonly Duration[]): void {
  const durations = readDurations();
  for (const result of results) durations.set(result.file, result);
  const kept = [...durations.values()].filter(
    ({ file, seconds }) => seconds >= recordedSecondsMin && files.includes(fileOf(file)),
  );
  writeFileSync(record, `${tableOf(kept).join('\n')}\n`);
}
