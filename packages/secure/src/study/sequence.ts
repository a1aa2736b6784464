/** A run's sums are a fixed sequence: a table's statistics, and the metrics of one trained model. */
import { type Cid, decodeCbor, encodeCbor, sha256 } from '@murmuration/base';
import * as z from 'zod';
import { valuesMax } from '../defaults.ts';
import { badMessage } from '../errors.ts';
import type { Asked } from '../queries/asking.ts';
import { cohortLengthOf } from '../queries/cohort.ts';
import { classesMax, termsMax } from '../queries/defaults.ts';
import { familyOf, possibleTermsOf } from '../queries/design.ts';
import { fromFixedPoint, sumOver } from '../queries/fixed-point.ts';
import type { PooledRegression } from '../queries/regression.ts';
import { ScoreSums } from '../queries/score-sums.ts';
import type { SummedSettings } from '../queries/summed-settings.ts';
import type { Table } from '../queries/variables.ts';
import { areEqual } from '../sums/statement.ts';
import type { Sum } from '../sums/transcript.ts';
import type { Question } from './questions.ts';
import { askEarlierStatistics, askStatistics, regressionIn, type Statistics } from './statistics.ts';

interface FinalModel {
  readonly round: number;
  readonly tensors: Cid;
}

export type Query =
  | { readonly kind: 'statistics'; readonly questions: readonly Question[] }
  | ({ readonly kind: 'metrics' } & FinalModel);

/** As statements name it. Every site derives the questions itself, so their hash suffices. Format 7 names its one question. */
export function encodeQuery(data: SummedSettings, query: Query): Uint8Array {
  if (query.kind === 'metrics') return encodeCbor(query);
  if (data.kind === 'table' && !data.study) return encodeCbor(query.questions[0]);
  return encodeCbor({ kind: query.kind, questions: sha256(encodeCbor(query.questions)) });
}

type Answered = Pick<Sum, 'query' | 'values'>;

/** What the sums so far contain. */
export interface Findings extends Statistics {
  readonly regression?: PooledRegression | undefined;
  readonly model?: FinalModel & { readonly scores: ScoreSums };
  readonly pending: readonly ('cohort' | 'regression' | 'metrics')[];
  /** Absent for the metrics, which need the final model. */
  readonly next?: Query;
}

const metricsQuery = z.strictObject({
  kind: z.literal('metrics'),
  round: z.int().min(0),
  tensors: z.string(),
});

function modelOf({ query }: Answered): FinalModel | undefined {
  try {
    const { round, tensors } = metricsQuery.parse(decodeCbor(query));
    return { round, tensors: tensors as Cid };
  } catch {
    return undefined;
  }
}

const lengthOf = (batch: readonly Asked[]): number => sumOver(batch, ({ length }) => length);

/** As many questions as fit share a sum. */
function batchesOf(all: readonly Asked[]): readonly (readonly Asked[])[] {
  const batches: Asked[][] = [];
  for (const asked of all) {
    const last = batches.at(-1);
    if (last && lengthOf(last) + asked.length <= valuesMax) last.push(asked);
    else batches.push([asked]);
  }
  return batches;
}

/** Replays the sequence. Throws `SecureError` `bad-message` if a query does not follow from the sums before it. */
export function readSums(data: SummedSettings, sums: readonly Answered[]): Findings {
  let step = 0;
  const unexpected = (): Error =>
    badMessage(`sum ${step + 1} does not answer the query that follows from the sums before it`);
  function take(expected: Query, length: number): BigInt64Array {
    const { query, values } = sums[step] as Answered;
    if (!areEqual(query, encodeQuery(data, expected)) || values.length !== length) throw unexpected();
    step++;
    return values;
  }

  function takeMetrics(): Findings {
    const last = sums[step];
    if (!last) return { pending: ['metrics'] };
    const model = modelOf(last);
    if (!model) throw unexpected();
    const scores = new ScoreSums(
      data,
      fromFixedPoint(take({ kind: 'metrics', ...model }, new ScoreSums(data).length)),
    );
    if (step < sums.length) throw unexpected();
    return { model: { ...model, scores }, pending: [] };
  }

  if (data.kind !== 'table') return takeMetrics();
  const trains = data.study?.plan?.training ?? true;
  const found: Statistics = {};
  const asking = (data.study ? askStatistics : askEarlierStatistics)(data, (more) =>
    Object.assign(found, more),
  );
  for (let asked = asking.next(); !asked.done;) {
    const answers: BigInt64Array[] = [];
    for (const batch of batchesOf(asked.value)) {
      const next = {
        kind: 'statistics',
        questions: batch.map(({ question }) => question as Question),
      } as const;
      if (step === sums.length) {
        const stages = {
          cohort: !found.cohort || !familyOf(data),
          regression: familyOf(data),
          metrics: trains,
        };
        return {
          ...found,
          next,
          pending: (['cohort', 'regression', 'metrics'] as const).filter((stage) => stages[stage]),
        };
      }
      let rest = take(next, lengthOf(batch));
      for (const { length } of batch) {
        answers.push(rest.subarray(0, length));
        rest = rest.subarray(length);
      }
    }
    asked = asking.next(answers);
  }
  if (!trains && step < sums.length) throw unexpected();
  return { ...found, regression: regressionIn(data, found), ...(trains ? takeMetrics() : { pending: [] }) };
}

/** `undefined` when all is summed, or while the metrics wait for `final`. Throws as `readSums`. */
export function nextQuery(
  data: SummedSettings,
  sums: readonly Answered[],
  final?: FinalModel,
): Query | undefined {
  const { next, pending } = readSums(data, sums);
  return (
    next ??
    (final && pending.length > 0
      ? { kind: 'metrics', round: final.round, tensors: final.tensors }
      : undefined)
  );
}

/** Why a table's vectors would be too long, as a clause. */
export function problemOfQueries(data: Table): string | undefined {
  const planned = data.study?.plan?.models.map(({ covariates }) =>
    possibleTermsOf({
      columns: data.columns.filter(({ name }) => covariates.some(({ column }) => column === name)),
    }),
  );
  const limits = [
    ['the label has', 'classes' in data.label ? data.label.classes.length : 0, 'classes', classesMax],
    [
      planned ? "the plan's models together have up to" : 'the regression has up to',
      sumOver(planned ?? (familyOf(data) && !data.survival ? [possibleTermsOf(data)] : [])),
      'coefficients (two for each numeric column, one for each category)',
      termsMax,
    ],
    [
      "the cohort's description has",
      cohortLengthOf(data),
      'values (about 250 for each numeric column)',
      valuesMax,
    ],
  ] as const;
  const exceeded = limits.find(([, count, , max]) => count > max);
  return exceeded && `${exceeded.slice(0, 3).join(' ')}, and the limit is ${exceeded[3]}`;
}
