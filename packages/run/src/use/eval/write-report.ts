/** A report is meant to be passed on, so it follows the rules of an export. */
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { dataSettingsOf, taskTraitsOf } from '@murmuration/base';
import { describeMetrics } from '@murmuration/base/metrics';
import { reportTable, shareFiles } from '@murmuration/datasets';
import { checkBestMayLeave, checkWay, hasHadPrivacy, type OfflineRun, savedConfig } from '@murmuration/peer';
import { diskError, writeWholeFile } from '@murmuration/system';
import { noteFile } from '../../audit/note-file.ts';
import { whyExampleIsPrivate } from '../../create/private-data.ts';
import { badOption, RunError } from '../../errors.ts';
import type { EvaluatedData, EvaluateOptions } from '../use-model.ts';
import { summarizedPatientsMin } from './defaults.ts';
import { isReportPage, type ReportedData, reportPage } from './report-page.ts';

/** Training files may be gone, and a path may be a pattern. */
const filesOf = (paths: readonly string[]): string[] =>
  paths.flatMap((path) => (existsSync(path) ? path : globSync(path)));

/** Throws `RunError` `bad-option`, `no-folder`. */
export function checkReportPath(path: string): void {
  const problem = `Cannot write the report ${path}`;
  if (!/\.html?$/i.test(path) || (existsSync(path) && !statSync(path).isFile()))
    throw badOption(`${problem}: it must be an HTML file. Pass a name such as study.html.`);
  if (existsSync(path) && statSync(path).size > 0 && !isReportPage(readFileSync(path)))
    throw badOption(
      `${problem}: it exists, and is not an evaluation report. Choose another name, or delete it.`,
    );
  if (!existsSync(dirname(path)))
    throw new RunError(`${problem}: its folder does not exist. Create it.`, { code: 'no-folder', path });
}

/** Also notes it in the egress log. Throws `EngineError` `disk`. */
export function saveReport(
  directory: string,
  file: { readonly path: string; readonly round?: number },
  page: string,
): void {
  const { path } = file;
  try {
    writeWholeFile(path, page, { temporary: `${path}.${process.pid}.partial` });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
  noteFile(directory, 'report', file);
}

/** Runs before the evaluation. Throws `RunError` `bad-option`, `no-folder`, and `PeerError` `forbidden`, `no-best`. */
export async function checkReport(
  path: string,
  { run, store }: OfflineRun,
  options: EvaluateOptions,
): Promise<void> {
  const { directory } = options;
  const problem = `Cannot write the report ${path}`;
  checkReportPath(path);
  if (taskTraitsOf(run.data).metrics === 'none')
    throw badOption(`${problem}: a language model has none of its metrics. Omit --report.`);
  if (options.personal)
    throw badOption(`${problem}: it describes the shared model. Omit --personal or --report.`);
  checkWay(directory, 'export');
  if (options.best) checkBestMayLeave(directory);
  const saved = savedConfig(store);
  const reason = await whyExampleIsPrivate(filesOf(options.data), {
    field: saved.field ?? null,
    directory,
    data: filesOf(saved.data ?? []),
    ...(saved.privacy && { privacy: saved.privacy }),
  });
  if (reason !== undefined)
    throw badOption(
      `${problem}: its figures have no noise, and ${options.data.join(' or ')} has records or people that differential ` +
        'privacy or the policy protects. Evaluate a separate test set, or omit --report.',
    );
}

/** Throws `RunError` `no-data`, and `EngineError` `disk`. */
export async function writeReport(
  path: string,
  { run, store, round }: OfflineRun,
  options: EvaluateOptions,
  evaluated: readonly EvaluatedData[],
): Promise<void> {
  const saved = savedConfig(store);
  const settings = {
    ...dataSettingsOf({
      ...saved,
      classMap: options.classMap ?? saved.classMap,
      field: options.field || saved.field,
    }),
    isTestSet: true,
  };
  const results: ReportedData[] = [];
  for (const result of evaluated) {
    const { clusters = result.measured } = describeMetrics(result);
    if (clusters < summarizedPatientsMin)
      throw new RunError(
        `Cannot write the report ${path}: only ${clusters} patients or samples of ${result.data} were evaluated, ` +
          `so it could reveal their values. Evaluate at least ${summarizedPatientsMin}.`,
        { code: 'no-data' },
      );
    const cohort =
      run.data.kind === 'table' ? await reportTable([result.data], run.data, settings) : undefined;
    results.push({ ...result, cohort, isOwn: shareFiles([result.data], saved.data ?? []) });
  }
  const isPrivate = hasHadPrivacy(store) || Boolean(run.privacy?.asked);
  const page = reportPage({ run, runId: store.runId ?? '', round, isPrivate, results });
  saveReport(options.directory, { path, round }, page);
}
