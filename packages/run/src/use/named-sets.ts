/** Evaluation sets by what people name them with: a file, or the name of a shipped one. */

import { existsSync } from 'node:fs';
import { evaluationSetsMax } from '@murmuration/base';
import {
  bitsPerByteMax,
  type EvaluationSet,
  encodeSet,
  millionths,
  readSet,
  type SetKind,
  setBytesMax,
  shippedNames,
  shippedSet,
} from '@murmuration/datasets';
import { DocumentsError, loadScan } from '@murmuration/documents';
import type { RunOptions } from '@murmuration/peer';
import { badOption, RunError } from '../errors.ts';

/** An evaluation set's threshold: maximum bits per byte, or minimum accuracy. */
export type SetLimit = { readonly atMost: number } | { readonly atLeast: number };

export interface NamedSet {
  /** The last part of its path, or more of it where another set ends alike. */
  readonly name: string;
  readonly set: EvaluationSet;
}

/** Settings of a run have room for so many letters. */
const nameLettersMax = 64;

const isShipped = (path: string): boolean => shippedNames.includes(path) && !existsSync(path);

const badSet = (name: string, problem: string): RunError =>
  new RunError(`Evaluation set ${name}: ${problem}`, { code: 'bad-option', name });

async function openSet(path: string): Promise<EvaluationSet> {
  if (isShipped(path)) return shippedSet(path) as EvaluationSet;
  return readSet(path).catch((error: unknown) => {
    if (!(error instanceof DocumentsError)) throw error;
    throw badSet(
      path,
      existsSync(path)
        ? `${error.facts.reason ?? error.message}`
        : `no such file or built-in set. The built-in sets are ${shippedNames.join(', ')}.`,
    );
  });
}

/** Throws `RunError` `bad-option` where there is no set, `EvaluationError` for a file that is wrong. */
export async function openNamedSets(paths: readonly string[]): Promise<readonly NamedSet[]> {
  const { evaluationSets } = await import('@murmuration/peer');
  const opened: NamedSet[] = [];
  for (const { name, path } of evaluationSets(paths))
    opened.push({ name: name.slice(-nameLettersMax), set: await openSet(path) });
  return opened;
}

/** Text is to stay below its limit, all else above. Throws `RunError` `bad-option` for a limit of another kind. */
function limitOf(kind: SetKind, name: string, given: ChosenSet['limit']): { readonly limit?: SetLimit } {
  if (given === undefined) return {};
  const isPercent = typeof given === 'string';
  const whole = Math.round((isPercent ? Number.parseFloat(given) / 100 : given) * millionths);
  if (kind === 'text') {
    if (isPercent || whole < 1 || whole > bitsPerByteMax * millionths)
      throw badSet(name, `the limit of a text set must be in bits per byte, such as 2.5, got ${given}.`);
    return { limit: { atMost: whole } };
  }
  if (whole < 1 || whole > millionths)
    throw badSet(name, `the limit must be a fraction above 0, such as 0.4 or 40%, got ${given}.`);
  return { limit: { atLeast: whole } };
}

/** An evaluation set for a new run, with an optional release threshold. */
export interface ChosenSet {
  /** A file, or the name of a built-in set. */
  readonly path: string;
  /**
   * The threshold for releases: maximum bits per byte or, for questions and prompts, minimum accuracy, as `0.4` or
   * `40%`.
   */
  readonly limit?: number | `${number}%`;
}

const textsIn = (value: unknown): readonly string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(textsIn);

export async function readChosenSets(
  chosen: readonly ChosenSet[],
): Promise<NonNullable<RunOptions['evaluation']>['sets']> {
  const paths = chosen.map(({ path }) => path);
  const twice = paths.find((path, index) => paths.indexOf(path) < index);
  if (twice !== undefined) throw badSet(twice, 'given more than once. Pass each set once.');
  if (paths.length > evaluationSetsMax)
    throw badOption(`A run can have at most ${evaluationSetsMax} evaluation sets, got ${paths.length}.`);
  const opened = await openNamedSets(paths);
  const scan = await loadScan();
  return opened.map(({ name, set }, index) => {
    const file = encodeSet(set);
    if (file.length > setBytesMax)
      throw badSet(
        name,
        `too large (${file.length} bytes). ` +
          `The limit is ${setBytesMax} bytes, because every member evaluates the whole set each time. Use a subset.`,
      );
    const secret = textsIn(set.items)
      .flatMap((text) => scan(Buffer.from(text)))
      .find(({ isContact }) => !isContact);
    if (secret)
      throw badSet(
        name,
        `it contains a credential (${secret.what}), and every peer receives the whole set. Remove that.`,
      );
    return { name, kind: set.kind, file, ...limitOf(set.kind, name, chosen[index]?.limit) };
  });
}
