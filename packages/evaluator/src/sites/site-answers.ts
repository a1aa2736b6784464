/** A site's vectors for secure aggregation, before they are masked. */

import { createHash } from 'node:crypto';
import { type Cid, EngineError, type RunConfig, type SettingsOf, textColumnOf } from '@murmuration/base';
import type { EvaluationBatches, RunData } from '@murmuration/datasets';
import {
  answerCohort,
  answerRegression,
  type Query,
  ScoreSums,
  type SummedSettings,
  summedDataOf,
} from '@murmuration/secure';
import { createForwardPass, type OpenedRun } from '@murmuration/training';
import { summedBatchRows } from '../defaults.ts';
import { fixedBatch } from '../metrics/fixed-batch.ts';
import { measureOf } from '../metrics/metrics-tally.ts';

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
  function loaded(): readonly [SettingsOf<'table'>, NonNullable<RunData['exactRows']>] {
    if (run.data.kind === 'table' && opened.data.exactRows) return [run.data, opened.data.exactRows];
    throw noData();
  }

  const validation = (): Promise<EvaluationBatches> =>
    opened.data.batches({
      data: undefined,
      part: 'held-out',
      batch:
        run.data.kind === 'table' ? summedBatchRows[textColumnOf(run.data) ? 'text' : 'table'] : run.batch,
      bytesMax: undefined,
    });

  async function answerMetrics(data: SummedSettings, parameters: Float32Array): Promise<BigInt64Array> {
    const measure = data.kind === 'table' && data.survival ? undefined : measureOf(opened.runModel, data);
    // One thread, so that a restart with other options gives the same bits.
    const pass = await createForwardPass(
      { ...opened, threads: 1 },
      measure ? ['loss', measure.predictions] : ['loss'],
    );
    const sums = new ScoreSums(data);
    const fixed = fixedBatch(opened.runModel);
    for await (const { inputs, weight } of await validation()) {
      if (fixed && weight !== fixed) continue;
      const [loss, predictions] = await pass(parameters, inputs);
      const targets = Array.from({ length: weight }, (_, row) => Number(inputs.targets?.data[row]));
      sums.add(targets, loss?.[0] as number, predictions);
    }
    return sums.answer();
  }

  return {
    async answerQuery(query) {
      const data = summedDataOf(run);
      if (!data) throw noData();
      if (query.kind === 'cohort') return answerCohort(...loaded());
      if (query.kind === 'regression') return answerRegression(...loaded(), query);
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
