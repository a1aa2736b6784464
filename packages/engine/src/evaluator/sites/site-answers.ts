/** A site's vectors for secure aggregation, before they are masked. */

import { createHash } from 'node:crypto';
import { type Cid, EngineError, type RunConfig, textColumnOf } from '@murmuration/base';
import type { EvaluationBatches } from '@murmuration/datasets';
import {
  answerQuestions,
  type Query,
  ScoreSums,
  type SummedSettings,
  summedDataOf,
} from '@murmuration/secure';
import { createForwardPass, type OpenedRun } from '@murmuration/training';
import { summedBatchRows } from '../defaults.ts';
import { fixedBatch } from '../evaluation.ts';
import { measureOf } from '../metrics/metrics-tally.ts';
import { risksOf } from '../metrics/survival-tally.ts';
import { scorePredictions } from './score-predictions.ts';
import { addSurvival, type SurvivalRow } from './summed-survival.ts';

export interface SiteAnswers {
  /** From the loaded rows. Throws `EngineError` `no-data`, and `other-model` for the metrics of another θ than the current one. */
  answerQuery(query: Query): Promise<BigInt64Array>;
  /** Of the loaded data's contents, patients and split. It must not leave the site. Throws `EngineError` `no-data`. */
  rowsDigest(): Promise<string>;
}

const noData = (): EngineError =>
  new EngineError(
    'Cannot take part in secure aggregation: this peer has no data for this sum. Pass --data.',
    { code: 'no-data' },
  );

export function siteAnswers(
  run: RunConfig,
  opened: OpenedRun,
  theta: { name(): Cid; copy(): Float32Array },
): SiteAnswers {
  let secret: string | undefined;

  const validation = (): Promise<EvaluationBatches> =>
    opened.data.batches({
      data: undefined,
      part: 'held-out',
      batch:
        run.data.kind === 'table' ? summedBatchRows[textColumnOf(run.data) ? 'text' : 'table'] : run.batch,
      bytesMax: undefined,
    });

  async function answerMetrics(data: SummedSettings, parameters: Float32Array): Promise<BigInt64Array> {
    const measure = measureOf(opened.runModel, data);
    const survival = data.kind === 'table' ? data.survival : undefined;
    // One thread, so that a restart with other options gives the same bits.
    const pass = await createForwardPass(
      { ...opened, threads: 1 },
      measure ? ['loss', measure.predictions] : ['loss'],
    );
    const sums = new ScoreSums(data);
    const fixed = fixedBatch(opened.runModel);
    const followed: SurvivalRow[] = [];
    for await (const { inputs, weight, groups } of await validation()) {
      if (fixed && weight !== fixed) continue;
      const [loss, predictions] = await pass(parameters, inputs);
      const targets = Array.from({ length: weight }, (_, row) => Number(inputs.targets?.data[row]));
      const patients = opened.data.exactRows?.hasUndeclaredPatients ? undefined : groups;
      sums.add(targets, loss?.[0] as number, survival ? undefined : predictions, patients);
      if (!survival || !predictions) continue;
      const { times, horizon } = survival;
      for (const [row, target] of targets.entries()) {
        const risk = risksOf(predictions.subarray(row * times.length, (row + 1) * times.length))[
          times.indexOf(horizon)
        ] as number;
        const time = Number(inputs.durations?.data[row]);
        followed.push({ time, hasEvent: target === 1, score: risk, risk, patient: patients?.[row] });
      }
    }
    // Durations are float32.
    if (survival && run.study) addSurvival(sums, followed, Math.fround(survival.horizon));
    return sums.answer();
  }

  async function answerStatistics(
    data: SummedSettings,
    questions: Parameters<typeof answerQuestions>[1],
  ): Promise<BigInt64Array> {
    const { exactRows, digest } = opened.data;
    if (data.kind !== 'table' || !exactRows || !digest) throw noData();
    secret ??= await digest();
    return answerQuestions({ data, rows: exactRows, secret, score: scorePredictions }, questions);
  }

  return {
    async answerQuery(query) {
      const data = summedDataOf(run);
      if (!data) throw noData();
      if (query.kind === 'statistics') return answerStatistics(data, query.questions);
      if (theta.name() === query.tensors) return answerMetrics(data, theta.copy());
      throw new EngineError(
        `Cannot evaluate the model of round ${query.round}: this peer holds that of another round.`,
        { code: 'other-model' },
      );
    },
    async rowsDigest() {
      const { digest, exactRows } = opened.data;
      if (!digest) throw noData();
      if (!exactRows) return digest();
      const { count, variables, valueAt, patients } = exactRows;
      const hash = createHash('sha256')
        .update(await digest())
        .update(patients ?? '');
      for (let variable = 0; variable < variables; variable++)
        // NaN has several encodings.
        hash.update(
          new Float64Array(count)
            .map((_, row) => valueAt(variable, row))
            .map((value) => (Number.isNaN(value) ? Number.MAX_VALUE : value)),
        );
      return hash.digest('hex');
    },
  };
}
