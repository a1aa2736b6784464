/** A site's vectors for secure aggregation, before they are masked. */
import { createHash } from 'node:crypto';
import { type Cid, EngineError, type RunConfig, type SettingsOf, textColumnOf } from '@murmuration/base';
import type { EvaluationBatches, InputValues, RunData } from '@murmuration/datasets';
import { answerCohort, answerRegression, type Query, ScoreSums } from '@murmuration/secure';
import { createForwardPass, type OpenedRun } from '@murmuration/training';
import { summedBatchRows } from '../defaults.ts';
import { measureOf } from '../metrics/metrics-tally.ts';

export interface SiteAnswers {
  /** From the loaded rows. Throws `EngineError` `no-data`, and `other-model` for the metrics of another θ than the current one. */
  answerQuery(query: Query): Promise<BigInt64Array>;
  /** Of the loaded rows, their patients and their split. It must not leave the site. Throws `EngineError` `no-data`. */
  rowsDigest(): Promise<string>;
}

export function siteAnswers(
  run: RunConfig,
  opened: OpenedRun,
  theta: { name(): Cid; copy(): Float32Array },
): SiteAnswers {
  function loaded(): readonly [SettingsOf<'table'>, NonNullable<RunData['exactRows']>] {
    if (run.data.kind === 'table' && opened.data.exactRows) return [run.data, opened.data.exactRows];
    throw new EngineError('Cannot take part in secure aggregation: this peer has no table. Pass --data.', {
      code: 'no-data',
    });
  }

  const validation = (): Promise<EvaluationBatches> =>
    opened.data.batches({
      data: undefined,
      part: 'held-out',
      batch: summedBatchRows[textColumnOf(run.data) ? 'text' : 'table'],
      bytesMax: undefined,
    });

  async function answerMetrics(table: SettingsOf<'table'>, parameters: Float32Array): Promise<BigInt64Array> {
    const measure = table.survival ? undefined : measureOf(opened.runModel, table);
    // One thread, so that a restart with other options gives the same bits.
    const pass = await createForwardPass(
      { ...opened, threads: 1 },
      measure ? ['loss', measure.predictions] : ['loss'],
    );
    const sums = new ScoreSums(table);
    for await (const { inputs } of await validation()) {
      const [loss, predictions] = await pass(parameters, inputs);
      sums.add([...(inputs.targets as InputValues).data].map(Number), loss?.[0] as number, predictions);
    }
    return sums.answer();
  }

  return {
    async answerQuery(query) {
      const [table, rows] = loaded();
      if (query.kind === 'cohort') return answerCohort(table, rows);
      if (query.kind === 'regression') return answerRegression(table, rows, query);
      if (theta.name() === query.tensors) return answerMetrics(table, theta.copy());
      throw new EngineError(
        `Cannot evaluate the model of round ${query.round}: this peer holds that of another round.`,
        { code: 'other-model' },
      );
    },
    async rowsDigest() {
      const [, { count, variables, valueAt, patients }] = loaded();
      const hash = createHash('sha256').update(patients ?? '');
      for (let variable = 0; variable < variables; variable++)
        // NaN has several encodings.
        hash.update(
          new Float64Array(count)
            .map((_, row) => valueAt(variable, row))
            .map((value) => (Number.isNaN(value) ? Number.MAX_VALUE : value)),
        );
      for await (const { inputs } of await validation())
        for (const { data } of Object.values(inputs)) hash.update(data);
      return hash.digest('hex');
    },
  };
}
