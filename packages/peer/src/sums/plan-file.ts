/** An analysis plan as a person writes it, in TOML. Two files of the same meaning give equal settings. */
import {
  type AnalysisPlan,
  describeIssues,
  foldName,
  problemOfOrder,
  problemOfPlan,
  type SettingsOf,
  type StudySettings,
  studySchema,
  type TableColumn,
  usualCellMin,
  usualStudyOf,
} from '@murmuration/base';
import { columnKeyOf } from '@murmuration/documents';
import { changingText } from '@murmuration/system';
import { parse, TomlError } from 'smol-toml';
import * as z from 'zod';
import { policyFileBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerConfig } from '../peer-config.ts';

type Table = SettingsOf<'table'>;
type GivenPlan = NonNullable<PeerConfig['plan']>;
type PlanFile = Exclude<GivenPlan, string>;
type Model = AnalysisPlan['models'][number];

const section = <Shape extends z.ZodRawShape>(shape: Shape, hint = '') =>
  z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? `unknown key ${JSON.stringify(issue.keys[0])} (valid keys: ${Object.keys(shape).join(', ')}${hint})`
        : undefined,
  });

const name = z.string().trim().min(1).max(256);
const level = z.union([name, z.number(), z.boolean()], 'expected a level');
const condition = z.union(
  [
    level,
    z.array(level).min(1),
    section({ min: z.number().exactOptional(), max: z.number().exactOptional() }),
  ],
  'expected a level, a list of levels, a number, or bounds such as { min = 65 }',
);

const declaredModel = section(
  {
    name,
    covariates: z.array(name).min(1),
    reference: z.record(name, level).default({}),
    missing: z.enum(['complete-cases', 'indicator']).default('complete-cases'),
    adjust_for_site: z.boolean().optional(),
    subgroup: z.record(name, condition).default({}),
  },
  "; the plan's own keys belong above the first [[models]]",
);

const declaration = section({
  training: z.boolean().default(false),
  min_cell_count: studySchema.shape.cellMin.default(usualCellMin),
  group_by: name.optional(),
  curves: z.array(name).optional(),
  times: z.array(z.number()).optional(),
  ordered: z
    .record(
      name,
      z.union([z.array(level).min(2), z.literal(false)], 'expected the levels in their order, or false'),
      'expected levels by column, such as { stage = ["I", "II", "III"] }',
    )
    .default({}),
  models: z.array(declaredModel, 'expected sections that each begin with [[models]]').default([]),
});

const badPlan = (path: string, problem: string): PeerError =>
  new PeerError(`Cannot use the analysis plan ${path}: ${problem}`, { code: 'bad-settings', path });

/** Throws `PeerError` `bad-settings`, as do the others here. */
export function readPlan(plan: GivenPlan): PlanFile {
  if (typeof plan !== 'string') return plan;
  try {
    return { path: plan, text: changingText(plan, policyFileBytesMax).read() ?? '' };
  } catch (error) {
    throw badPlan(plan, `${(error as Error).message}. Pass a TOML file to --plan.`);
  }
}

function checked<Value>(path: string, schema: z.ZodType<Value>, value: unknown): Value {
  const { data, error } = schema.safeParse(value);
  if (error)
    throw badPlan(path, `${describeIssues(error, value).replace('(whole): ', '')}. Correct the file.`);
  return data;
}

function declared({ path, text }: PlanFile): z.infer<typeof declaration> {
  try {
    const value = parse(text);
    if (Object.keys(value).length === 0)
      throw badPlan(path, 'it is empty. Add [[models]], or at least training = false.');
    return checked(path, declaration, value);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    throw badPlan(path, `line ${error.line}: ${error.message.split('\n')[0]}. Correct the syntax.`);
  }
}

/** Checks what needs no schema. */
export const checkPlan = (plan: GivenPlan): { readonly training: boolean; readonly ordered: object } =>
  declared(readPlan(plan));

/** An unknown name stays, for `problemOfPlan`. So does an unknown level. */
const spelled = ({ columns, label, survival }: Table, wanted: string): string =>
  [...columns, label, survival?.duration].find(
    (each) => each && columnKeyOf(each.name) === columnKeyOf(wanted),
  )?.name ?? wanted;

function levelOf(column: TableColumn | undefined, wanted: z.infer<typeof level>): string {
  const levels = column?.type === 'category' ? column.categories : [];
  return (
    levels.find((each) => foldName(each) === foldName(String(wanted))) ??
    levels.find((each) => Number(each) === wanted) ??
    String(wanted)
  );
}

function conditionOf(
  column: TableColumn | undefined,
  value: z.infer<typeof condition>,
): Omit<Model['subgroup'][number], 'column'> {
  if (typeof value === 'object' && !Array.isArray(value)) return value;
  if (typeof value === 'number' && column?.type === 'number') return { min: value, max: value };
  return {
    levels: [value]
      .flat()
      .map((each) => levelOf(column, each))
      .sort(),
  };
}

function modelOf(path: string, model: z.infer<typeof declaredModel>, data: Table): Model {
  const { name, missing, adjust_for_site: adjustForSite = data.survival !== undefined } = model;
  const refusal = (problem: string): PeerError => badPlan(path, `model ${JSON.stringify(name)}: ${problem}`);
  const columnOf = (wanted: string): TableColumn | undefined =>
    data.columns.find((each) => each.name === spelled(data, wanted));
  if (data.survival && !adjustForSite)
    throw refusal('a Cox model is always stratified by site. Remove adjust_for_site = false.');
  const covariates: Model['covariates'] = model.covariates.map((each) => ({ column: spelled(data, each) }));
  for (const [key, value] of Object.entries(model.reference)) {
    const covariate = covariates.find(({ column }) => column === spelled(data, key));
    if (!covariate || covariate.reference)
      throw refusal(
        `reference: ${JSON.stringify(key)} is ${covariate ? 'listed twice' : 'not among the covariates'}. Remove it.`,
      );
    covariate.reference = levelOf(columnOf(key), value);
  }
  const subgroup = Object.entries(model.subgroup)
    .map(([key, value]) => ({ column: spelled(data, key), ...conditionOf(columnOf(key), value) }))
    .sort((a, b) => (a.column < b.column ? -1 : 1));
  return { name: name.normalize('NFC'), covariates, missing, adjustForSite, subgroup };
}

/** In the order of the schema's columns. Empty if the file turns off all that is ordered by default. */
function orderOf(
  path: string,
  given: z.infer<typeof declaration>['ordered'],
  data: Table,
): StudySettings['ordered'] {
  const stated = Object.entries(given).map(([key, levels]) => {
    const column = spelled(data, key);
    const found = data.columns.find((each) => each.name === column);
    return { column, levels: (levels || []).map((each) => levelOf(found, each)) };
  });
  const problem = problemOfOrder(stated, data);
  if (problem) throw badPlan(path, problem);
  const { ordered: usual = [] } = usualStudyOf(data);
  const ordered = data.columns
    .flatMap((each) => [...stated, ...usual].find(({ column }) => column === each.name) ?? [])
    .filter(({ levels }) => levels.length > 0);
  return ordered.length + usual.length > 0 ? ordered : undefined;
}

/** With all names in the schema's spelling. */
export function studyOfPlan(given: GivenPlan, data: Table): StudySettings & { readonly plan: AnalysisPlan } {
  const file = readPlan(given);
  const {
    training,
    min_cell_count: cellMin,
    group_by: groupBy,
    curves,
    times,
    models,
    ordered: stated,
  } = declared(file);
  const plan = checked(file.path, studySchema.shape.plan.unwrap(), {
    training,
    ...(groupBy && { groupBy: spelled(data, groupBy) }),
    ...(curves && { curves: curves.map((each) => spelled(data, each)) }),
    ...(times && { times }),
    models: models.map((model) => modelOf(file.path, model, data)),
  });
  const problem = problemOfPlan(plan, data);
  if (problem) throw badPlan(file.path, problem);
  const ordered = orderOf(file.path, stated, data);
  return { cellMin, plan, ...(ordered && { ordered }) };
}
