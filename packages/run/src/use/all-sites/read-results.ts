import { summedMetrics } from '@murmuration/evaluator/internal';
import { checkWay } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { storedFindings } from '../../audit/stored-findings.ts';
import { badOption, RunError } from '../../errors.ts';
import { runOf } from '../../run-of.ts';
import { summarizedPatientsMin } from '../eval/defaults.ts';
import { checkReportPath, saveReport } from '../eval/write-report.ts';
import type { AllSitesOptions, AllSitesResults } from './results.ts';
import { resultsPage } from './results-page.ts';

function checkReport(path: string, directory: string, { cohort }: AllSitesResults): void {
  checkReportPath(path);
  checkWay(directory, 'export');
  if (cohort && cohort.patients >= summarizedPatientsMin) return;
  const cause = cohort
    ? `with fewer than ${summarizedPatientsMin} patients it could reveal their values. Omit --report.`
    : 'nothing is summed yet. Start all sites; `murmur status` names the missing ones.';
  throw new RunError(`Cannot write the report ${path}: ${cause}`, { code: 'no-data' });
}

export async function readResults({ directory, report }: AllSitesOptions): Promise<AllSitesResults> {
  const store = openStore({ directory, readOnly: true });
  try {
    const { run, runId } = await runOf(store);
    const { sites = [], data } = run;
    const findings = await storedFindings(store);
    if (!findings || data.kind !== 'table')
      throw badOption(
        "Cannot evaluate across sites: this run has no secure aggregation. Evaluate this site's rows with --data, or start a new run with `murmur train --sites`.",
      );
    const { pending, cohort, regression, model } = findings;
    const metrics = model && { round: model.round, ...summedMetrics(data, model.scores) };
    const results = { sites, pending, cohort, regression, metrics };
    if (report !== undefined) {
      checkReport(report, directory, results);
      saveReport(
        directory,
        { path: report, ...(model && { round: model.round }) },
        resultsPage({ run, runId }, results),
      );
    }
    return results;
  } finally {
    store.close();
  }
}
