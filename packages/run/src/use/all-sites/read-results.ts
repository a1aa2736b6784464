import { type RunConfig, thisRelease } from '@murmuration/base';
import { summedMetrics } from '@murmuration/engine';
import { checkWay } from '@murmuration/peer';
import { type Findings, type SummedSettings, summedDataOf } from '@murmuration/secure';
import { readStore } from '@murmuration/store';
import { storedFindings } from '../../audit/stored-findings.ts';
import { badOption, RunError } from '../../errors.ts';
import { runOf } from '../../run-of.ts';
import { summarizedPatientsMin } from '../eval/defaults.ts';
import { checkReportPath, saveReport } from '../eval/write-report.ts';
import type { AllSitesOptions, AllSitesResults } from './results.ts';
import { resultsPage } from './results-page.ts';

function checkReport(path: string, directory: string, { cohort, metrics }: AllSitesResults): void {
  checkReportPath(path);
  checkWay(directory, 'export');
  const patients = cohort?.patients ?? metrics?.measured;
  if (patients && patients >= summarizedPatientsMin) return;
  const cause =
    patients !== undefined
      ? `with fewer than ${summarizedPatientsMin} patients it could reveal their values. Omit --report.`
      : 'nothing is summed yet. Start all sites; `murmur status` names the missing ones.';
  throw new RunError(`Cannot write the report ${path}: ${cause}`, { code: 'no-data' });
}

function whyNoSums({ sites, privacy }: RunConfig): string {
  if (!sites)
    return "this run has no secure aggregation. Evaluate this site's rows with --data, or start a new run with `murmur train --sites`.";
  const cause = privacy
    ? 'exact statistics would void its privacy guarantee'
    : 'metrics are summed only for tables, and for classifiers with one label for each sample and up to 100 classes';
  return `this run sums only gradients, because ${cause}. Evaluate on a test set with --data.`;
}

export function resultsOf(
  data: SummedSettings,
  { next: _, model, models, ...statistics }: Findings,
): Omit<AllSitesResults, 'sites'> {
  return {
    version: thisRelease.version,
    date: new Date().toISOString().slice(0, 10),
    ...(data.kind === 'table' && { minCellCount: data.study?.cellMin, patientColumn: data.patient }),
    ...statistics,
    models: models?.map(({ scores, ...fitted }) => {
      if (!scores) return fitted;
      const { loss: _loss, ...crossValidation } = summedMetrics(data, scores);
      return { ...fitted, crossValidation };
    }),
    metrics: model && { round: model.round, ...summedMetrics(data, model.scores) },
  };
}

export async function readResults({ directory, report }: AllSitesOptions): Promise<AllSitesResults> {
  return readStore(directory, async (store) => {
    const { run, runId } = await runOf(store);
    const { sites = [] } = run;
    const data = summedDataOf(run);
    const findings = await storedFindings(store);
    if (!findings || !data) throw badOption(`Cannot evaluate across sites: ${whyNoSums(run)}`);
    const { sums: _, ...found } = findings;
    const results = { sites, ...resultsOf(data, found) };
    if (report !== undefined) {
      checkReport(report, directory, results);
      saveReport(
        directory,
        { path: report, ...(results.metrics && { round: results.metrics.round }) },
        resultsPage({ run, runId }, results),
      );
    }
    return results;
  });
}
