/**
 * What a peer would be alone, as its folder remembers it: a line for each round that was trained, and one for each
 * measurement. What was written before a crash counts.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { MeasuredRound } from '@murmuration/peer';
import { whenFreeSync, writeWholeFile } from '@murmuration/system';

/** The work of one of the peer's contributions, done alone. */
export interface TrainedRound {
  /** In which that contribution was certified. */
  readonly round: number;
  /** Inner steps so far, those of earlier rounds included. */
  readonly steps: number;
  /** Of its delta; 0 without one. */
  readonly norm: number;
}

/** The model alone after the work of that round. */
export interface MeasuredAlone extends MeasuredRound {
  /** Path of an evaluation set; absent: the held-out part of the peer's own data. */
  readonly set?: string;
  /** Names the samples, as `MeasuredLoss` does; 0: they could not be read. */
  readonly sample: number;
}

export type AloneLine = TrainedRound | MeasuredAlone;

export const isTrained = (line: AloneLine): line is TrainedRound => 'steps' in line;

export const aloneFolder = (directory: string): string => join(directory, 'alone');
const curveFile = (directory: string): string => join(aloneFolder(directory), 'curve.jsonl');

/** All lines up to one that a crash has cut. Up to 0.8.0 rounds had no `norm`, and often no steps: such a curve is void. */
export function parseAlone(text: string): readonly AloneLine[] {
  const lines: AloneLine[] = [];
  for (const line of text.split('\n').slice(0, -1)) {
    try {
      lines.push(JSON.parse(line) as AloneLine);
    } catch {
      break;
    }
  }
  return lines.some((line) => isTrained(line) && line.norm === undefined) ? [] : lines;
}

/** What an engine has done that stands after so many rounds: its last seconds may be lost, and are done again. */
export function doneBy(lines: readonly AloneLine[], rounds: number): readonly AloneLine[] {
  const lost = lines.filter(isTrained)[rounds];
  return lost ? lines.filter(({ round }) => round < lost.round) : lines;
}

/** The rounds that were measured on these samples, in their order. */
export const aloneRounds = (
  lines: readonly AloneLine[],
  set: string | undefined,
  sample: number,
): readonly MeasuredRound[] =>
  lines.flatMap((line) =>
    !isTrained(line) && line.set === set && line.sample === sample
      ? [{ round: line.round, loss: line.loss }]
      : [],
  );

const textOf = (lines: readonly AloneLine[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');

export const readAlone = (directory: string): readonly AloneLine[] =>
  existsSync(curveFile(directory))
    ? parseAlone(whenFreeSync(() => readFileSync(curveFile(directory), 'utf8')))
    : [];

/** Whether anything was written, be it void. */
export const hasAlone = (directory: string): boolean =>
  Boolean(statSync(curveFile(directory), { throwIfNoEntry: false })?.size);

/** Tells one state of the file from another. */
export function aloneStamp(directory: string): string {
  const { mtimeMs, size } = statSync(curveFile(directory), { throwIfNoEntry: false }) ?? {};
  return `${mtimeMs} ${size}`;
}

export function writeAlone(directory: string, lines: readonly AloneLine[]): void {
  mkdirSync(aloneFolder(directory), { recursive: true });
  const path = curveFile(directory);
  writeWholeFile(path, textOf(lines), { temporary: `${path}.new` });
}

export const addAlone = (directory: string, line: AloneLine): void =>
  whenFreeSync(() => appendFileSync(curveFile(directory), textOf([line])));
