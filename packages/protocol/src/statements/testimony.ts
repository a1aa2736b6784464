/**
 * What the author of a contribution says beside it, in runs that are open to strangers: how much text is behind it, what
 * earlier deltas did to its own held-out loss, and how the common model does on the run's evaluation sets.
 */
import { evaluationSetsMax, type RunConfig, strangersVersion } from '@murmuration/base';
import { ProtocolError } from '../errors.ts';
import { bytesField, type Fields, integerField, integersField, readFields } from './fields.ts';

/** Deltas that one contribution scores at most: an announcement has little room. */
export const scoresMax = 32;

/** Scores of some contributions of a block. */
export interface Scores {
  /** Of that block. */
  readonly height: number;
  /** A pair of bytes for each: its place in the block's sorted list, and a signed whole number. */
  readonly values: Uint8Array;
}

/** What the common model of a block reaches on the run's evaluation sets, in their order, in millionths. */
export interface Results {
  readonly height: number;
  readonly values: readonly number[];
}

export interface Testimony {
  /** Distinct tokens that the author trains on: a power of two, so that it tells little. In a run that weights by samples, their rounded number. */
  readonly text: number;
  readonly scores: Scores | null;
  readonly results: Results | null;
  /** Whether the author's validation loss still improves; only in runs with early stopping. */
  readonly improving?: boolean;
  /** R157: The round of the author's lowest validation loss, if it is done and its newest loss is clearly higher. */
  readonly best?: number;
}

const heightMax = 2 ** 31;
export const resultMax: number = 2 ** 31;

/** R76. From 2⁴⁹ on, the logarithm of a power's neighbors rounds to an integer, and released peers accept those. */
function isPowerOfTwo(count: number): boolean {
  let power = 1;
  while (1.5 * power < count) power *= 2;
  return Math.abs(count - power) / power < Math.LN2 * 2 ** -48;
}

const bad = (where: string, expected: string): never => {
  throw new ProtocolError(`${where}: expected ${expected}`, { code: 'bad-message', where });
};

function readScores(value: unknown, where: string): Scores | null {
  if (value === null) return null;
  const fields = readFields(value, where, ['height', 'values']);
  const values = bytesField(fields, 'values', 2, 2 * scoresMax);
  const places = values.filter((_, index) => index % 2 === 0);
  if (
    values.length % 2 !== 0 ||
    places.some((place, index) => index > 0 && place <= (places[index - 1] ?? 0))
  )
    return bad(where, 'pairs of a place and a score, each place once, sorted');
  return { height: integerField(fields, 'height', 1, heightMax), values };
}

function readResults(value: unknown, where: string): Results | null {
  if (value === null) return null;
  const fields = readFields(value, where, ['height', 'values']);
  return {
    height: integerField(fields, 'height', 1, heightMax),
    values: integersField(fields, 'values', { lengthMax: evaluationSetsMax, max: resultMax }),
  };
}

/** The field `testimony` of a contribution; runs of earlier formats have no such field. */
export function testimonyField({ where, values }: Fields): Testimony | undefined {
  if (values.testimony === undefined) return undefined;
  const { improving, best } = Object(values.testimony) as Readonly<Record<string, unknown>>;
  const keys = ['text', 'scores', 'results'];
  if (typeof improving === 'boolean') keys.push('improving');
  if (best !== undefined) keys.push('best');
  const fields = readFields(values.testimony, `${where}.testimony`, keys);
  return {
    text: integerField(fields, 'text', 1),
    scores: readScores(fields.values.scores, `${fields.where}.scores`),
    results: readResults(fields.values.results, `${fields.where}.results`),
    ...(typeof improving === 'boolean' && { improving }),
    ...(best !== undefined && { best: integerField(fields, 'best', 1, heightMax) }),
  };
}

/** R76: Why a contribution with this testimony does not count in a run, or `undefined` when it does. */
export function problemOfTestimony(
  {
    protocol,
    aggregation,
    scores,
    evaluation,
    trusted,
  }: Pick<RunConfig, 'protocol' | 'aggregation' | 'scores' | 'evaluation' | 'trusted'>,
  testimony: Testimony | undefined,
): string | undefined {
  if (protocol < strangersVersion)
    return testimony === undefined ? undefined : 'contribution with a testimony in a run without them';
  if (testimony === undefined) return 'contribution without a testimony';
  if (aggregation.weights !== 'samples' && !isPowerOfTwo(testimony.text))
    return 'contribution whose `text` is not a power of two';
  if (testimony.scores && !scores) return 'contribution with scores in a run without them';
  if ((testimony.improving !== undefined) !== (trusted?.earlyStopping ?? false))
    return 'contribution that must have `improving` in a run with early stopping, and only there';
  if (testimony.best && !trusted?.restoreBest) return 'contribution with `best` in a run without it';
  const { results } = testimony;
  if (!results) return undefined;
  const isAsked =
    evaluation?.sets.length === results.values.length && results.height % evaluation.every === 0;
  return isAsked
    ? undefined
    : 'contribution with results that do not match the evaluation settings of the run';
}
