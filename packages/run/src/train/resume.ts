/** A request resumes the run in its data directory only if it asks for the same job. */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import {
  type ClassMap,
  foldName,
  isMultiLabel,
  isNeutralClass,
  type RunConfig,
  type SettingsOf,
} from '@murmuration/base';
import { declaresSchema, readSchema, type TableSchema } from '@murmuration/datasets';
import { columnKeyOf } from '@murmuration/documents';
import { checkRunPlan, savedConfig } from '@murmuration/peer';
import { overridesIn } from '@murmuration/recipe';
import { readStore } from '@murmuration/store';
import { warn } from '../create/progress.ts';
import { isSetting, nameOfLabels, type Request } from '../create/request.ts';
import { flagOf } from '../create/settings.ts';
import { badOption } from '../errors.ts';
import { settingsOf } from '../run-of.ts';
import { isBaseModel } from './base-model.ts';
import { runNameOf, type TrainingPlan } from './plan.ts';
import { isLink } from './recipes/choose-trunk.ts';
import { schemaWishOf } from './recipes/table-schema.ts';

function hasModel(run: RunConfig, { directory, model, name, part }: Request): boolean {
  if (model === undefined || (part && isLink(model))) return true;
  if (name !== undefined && name !== run.name) return false;
  return isBaseModel(directory, model) ?? (part !== undefined || (name ?? runNameOf(model)) === run.name);
}

const hasLabel = ({ data }: RunConfig, label: string | undefined): boolean =>
  label === undefined || (data.kind === 'table' && foldName(data.label.name) === foldName(label));

/** What an option overrides is not compared. */
function hasFollowUp(
  { survival }: SettingsOf<'table'>,
  { duration, horizon }: TableSchema,
  request: Request,
): boolean {
  if (duration === undefined || request.duration !== undefined) return true;
  if (!survival || columnKeyOf(duration) !== columnKeyOf(survival.duration.name)) return false;
  return horizon === undefined || request.horizon !== undefined || horizon === survival.horizon;
}

/** An example table only needs the same columns: its rows may change, and so may inference between releases. */
async function hasSchema(run: RunConfig, request: Request): Promise<boolean> {
  const { schema: file } = request;
  if (file === undefined || !existsSync(file)) return true;
  if (run.data.kind !== 'table') return false;
  if (isMultiLabel(run.data)) return true;
  const { label, patient, reading, survival } = run.data;
  const columns = run.data.columns.concat(survival ? { type: 'number', ...survival.duration } : []);
  const isDeclared = await declaresSchema(file);
  const given = await readSchema(
    file,
    // Classes are passed so that the label is not inferred again.
    { ...schemaWishOf(request), ...(!isDeclared && { label: label.name, classes: [] }) },
  );
  if (!hasLabel(run, given.label?.name)) return false;
  // An encoder takes only its classes from a schema.
  const pair = columns.some(({ type }) => type === 'text') ? [] : [columns, given.columns];
  const [ours, theirs] = pair.map((each) => new Map(each.map((column) => [foldName(column.name), column])));
  if (ours && !hasFollowUp(run.data, given, request)) return false;
  if (isDeclared)
    return isDeepStrictEqual([ours, label, patient], [theirs, given.label ?? label, given.patient]);
  if (reading) return isDeepStrictEqual(new Set(ours?.keys()), new Set(theirs?.keys()));
  const present = [...given.columns, ...given.leftOut].map(({ name }) => foldName(name));
  return new Set(ours?.keys()).isSubsetOf(new Set(present));
}

/** 0.7.0 gave a class of few patients a neutral name in the run, and only the founder's saved class map has its own. */

const mappedName = (name: string, map: ClassMap = {}): string =>
  Object.entries(map).find(([label]) => foldName(label) === foldName(name))?.[1] ?? name;

/** Applies `first`, and then `second`. */
const chainedMaps = (first: ClassMap, second: ClassMap): ClassMap => ({
  ...second,
  ...Object.fromEntries(Object.entries(first).map(([label, name]) => [label, mappedName(name, second)])),
});

/** A request's map replaces the saved one, but the command that created a run must also resume it. */
function resumedClassMap({ directory, classMap }: Request): ClassMap | undefined {
  if (!classMap) return undefined;
  return readStore(directory, (store) => {
    const saved = Object.entries(savedConfig(store).classMap ?? {});
    const neutral = saved.filter(([, name]) => isNeutralClass(name));
    return neutral.length > 0 ? chainedMaps(classMap, Object.fromEntries(neutral)) : undefined;
  });
}

/** What the request asks for that this run is not. */
async function otherJob(run: RunConfig, request: Request): Promise<string | undefined> {
  const { part, name = run.name, label, labels } = request;
  const columns = labels && nameOfLabels(labels);
  if (part && name !== run.name) return `found ${name}`;
  if (part && !run.partOf) return 'found a part';
  if (!hasModel(run, request)) return `train another model, ${request.model},`;
  if (!hasLabel(run, label) && !hasLabel(run, columns ?? label))
    return `predict ${JSON.stringify(columns ?? label)}`;
  return (await hasSchema(run, request)) ? undefined : `use another schema, ${request.schema},`;
}

/** `undefined` where the directory has no run. Throws `RunError` `bad-option` for another model, label, schema or part. */
export async function planResumedRun(request: Request): Promise<TrainingPlan | undefined> {
  const { directory, part } = request;
  const run = await settingsOf(directory).catch((error: { readonly code?: string }) => {
    if (error.code !== 'missing' && error.code !== 'no-store') throw error;
  });
  if (!run) return undefined;
  const other = await otherJob(run, request);
  if (other) {
    const predicts =
      run.data.kind === 'table' ? `, which predicts ${JSON.stringify(run.data.label.name)}` : '';
    throw badOption(
      `Cannot ${other} in ${directory}: that directory has the ${run.partOf ? 'part' : 'run'} "${run.name}"${predicts}. ` +
        'Pass another --store for a new run, or only --store to resume this one.',
    );
  }
  if (request.plan) checkRunPlan(run, { plan: request.plan, data: [], role: 'observer' });
  const compared = [
    'model',
    'label',
    'labels',
    'multiLabel',
    'part',
    ...(request.name === run.name ? ['name'] : []),
  ];
  const ignored = [
    ...Object.keys(part ?? {}),
    ...Object.keys(request).filter((key) => isSetting(key) && !compared.includes(key)),
  ].map(flagOf);
  ignored.push(...Object.keys(overridesIn(request.set, 'run')).map((key) => `--set ${key}`));
  if (ignored.length > 0)
    warn(
      request,
      `ignoring ${ignored.join(', ')}: the run in ${directory} keeps the settings it was created with. Pass another --store to create a new run.`,
    );
  const classMap = resumedClassMap(request);
  return { task: 'resume', model: run.name, run, ...(classMap && { classMap }) };
}
