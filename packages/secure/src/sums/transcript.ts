/** A finished sum: one statement of every site, in the order of the list. Anybody can repeat the addition. */
import { encodeCbor, sha256 } from '@murmuration/base';
import * as z from 'zod';
import { checkValues } from '../defaults.ts';
import { badMasks, badMessage } from '../errors.ts';
import { addTo, valuesIn } from './masks.ts';
import {
  type Answer,
  areEqual,
  bytesOf,
  type Consortium,
  decoded,
  readStatement,
  type Statement,
} from './statement.ts';

export interface Sum {
  /** Its place among the run's sums, from 0. */
  readonly step: number;
  readonly query: Uint8Array;
  readonly values: BigInt64Array;
  readonly transcript: Uint8Array;
}

/** Sites that differ in any of this have masks that do not cancel. */
export const contextOf = (
  { run, sites }: Consortium,
  statements: readonly Pick<Statement, 'key'>[],
  { step, query }: Pick<Answer, 'step' | 'query'>,
): Uint8Array => sha256(encodeCbor([run, sites, statements.map(({ key }) => key), step, query]));

/** `undefined` unless every site answered one query under these keys. Throws `SecureError` `bad-masks`. */
export function sumOf(consortium: Consortium, statements: readonly Statement[]): Sum | undefined {
  const first = statements[0]?.answer;
  if (!first || consortium.sites.some((site, at) => statements[at]?.site !== site)) return undefined;
  const context = contextOf(consortium, statements, first);
  const answers = statements.flatMap(({ answer }) =>
    answer && areEqual(answer.context, context) && answer.masked.length === first.masked.length ? answer : [],
  );
  if (answers.length < statements.length) return undefined;
  const total = new BigInt64Array(first.masked.length / 8);
  for (const { masked } of answers) addTo(total, valuesIn(masked));
  if (total.subarray(-checkValues).some(Boolean)) throw badMasks();
  return {
    step: first.step,
    query: first.query,
    values: total.slice(0, -checkValues),
    transcript: encodeCbor(statements.map(({ bytes }) => bytes)),
  };
}

/** Checks every signature, and adds. Throws `SecureError` `bad-message`, `bad-masks`. */
export function openTranscript(consortium: Consortium, transcript: Uint8Array): Sum {
  const signed = decoded(z.array(bytesOf(Boolean)).length(consortium.sites.length), transcript);
  const sum = sumOf(
    consortium,
    signed.map((bytes) => readStatement(consortium, bytes)),
  );
  if (!sum) throw badMessage('its sites did not all answer the same query');
  return sum;
}
