/** A site answers only the analysis plan that its owner has passed. */
import type { AnalysisPlan, RunConfig, StudySettings } from '@murmuration/base';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { checkPlan, readPlan, studyOfPlan } from './plan-file.ts';

const refusal = (reason: string): PeerError =>
  new PeerError(`Cannot approve the analysis plan: ${reason}`, { code: 'bad-sites' });

const shown = (value: unknown): string => JSON.stringify(value) ?? 'absent';

/** By the keys of the file, where they differ from the settings'. */
const planKeys = ({ groupBy, models, ...others }: AnalysisPlan) => ({
  ...others,
  group_by: groupBy,
  models: models.map(({ name }) => name),
});

const modelKeys = ({ covariates, adjustForSite, ...others }: AnalysisPlan['models'][number]) => ({
  ...others,
  covariates: covariates.map(({ column }) => column),
  reference: Object.fromEntries(covariates.map(({ column, reference }) => [column, reference])),
  adjust_for_site: adjustForSite,
});

const orderKeys = (ordered: StudySettings['ordered'] = []) =>
  Object.fromEntries(ordered.map(({ column, levels }) => [`ordered.${column}`, levels]));

const differences = (run: Record<string, unknown>, file: Record<string, unknown>, of = ''): string[] =>
  Object.keys({ ...run, ...file })
    .filter((key) => shown(run[key]) !== shown(file[key]))
    .map((key) => `${key}${of} is ${shown(run[key])} in the run, and ${shown(file[key])} in the file`);

/** The run's cell count may be higher than the file's. Throws `PeerError` `bad-sites`, `bad-settings`. */
export function checkRunPlan(
  { study, data }: RunConfig,
  config: Pick<PeerConfig, 'plan' | 'data' | 'role'>,
): void {
  if (!config.plan) {
    if (!study?.plan || !trainsWith(config)) return;
    throw refusal(
      "this run has one, and this peer has none. Get the plan's file from the founder, review it, and pass it with --plan FILE.",
    );
  }
  if (!study?.plan || data.kind !== 'table')
    throw refusal(
      'this run was created without one, and would not follow it. Ask its founder for a run with --plan, or omit the option.',
    );
  const file = readPlan(config.plan);
  const { cellMin, plan, ordered } = studyOfPlan(file, data);
  // A run of format 8 orders nothing by default.
  const hasOrder = study.ordered || Object.keys(checkPlan(file).ordered).length > 0;
  const found = [
    ...(cellMin > study.cellMin
      ? differences({ min_cell_count: study.cellMin }, { min_cell_count: cellMin })
      : []),
    ...(hasOrder ? differences(orderKeys(study.ordered), orderKeys(ordered)) : []),
    ...differences(planKeys(study.plan), planKeys(plan)),
    ...study.plan.models.flatMap((model) => {
      const own = plan.models.find(({ name }) => name === model.name);
      return own ? differences(modelKeys(model), modelKeys(own), ` of model ${shown(model.name)}`) : [];
    }),
  ];
  if (found.length > 0)
    throw refusal(
      `the run's plan differs from ${file.path}: ${found.join('; ')}. Correct the file if you agree, or ask for a new run.`,
    );
}
