/** `--set KEY=VALUE`: reads overrides, and gives each to the run or to the owner's peer. */
import { describeIssues, type RunConfig, RunConfigError, runDefaults } from '@murmuration/base';
import * as z from 'zod';
import { optimizers } from './presets/init.ts';
import { explainRecipe, type Facts, type Owner, replayPeriodOf, valueAt } from './recipe-of.ts';
import { type Overrides, rows, type Scope, type Value } from './record.ts';

/** In place of a value: removes a saved override. */
const unset = 'default';

function problemOf(key: string, value: unknown): string | undefined {
  const row = rows.get(key);
  if (row) {
    const { error } = row.schema.safeParse(value);
    return error && value !== unset ? describeIssues(error, value).replaceAll('(whole)', key) : undefined;
  }
  const groups = Map.groupBy(rows.keys(), (each) => each.replace(/\..*/, '.…'));
  const known = groups.get(`${key.split('.')[0]}.…`) ?? [...groups.keys()];
  return `the recipe has no key ${JSON.stringify(key)}; choose from ${known.join(', ')}`;
}

export const overridesSchema: z.ZodType<Overrides, Overrides> = z
  .record(z.string(), z.union([z.number(), z.boolean(), z.string()]))
  .superRefine((overrides, context) => {
    for (const message of Object.entries(overrides).flatMap((each) => problemOf(...each) ?? []))
      context.addIssue({ code: 'unrecognized_keys', keys: [], message });
  });

const refusal = (problem: string): RunConfigError =>
  new RunConfigError(`Cannot change the recipe: ${problem}.`, { code: 'invalid' });

/** Of `KEY=VALUE`, where the value may be `off` or `default`. Throws `RunConfigError`. */
export function parseOverride(text: string): Overrides {
  const [, key, word] = /^\s*([^=\s]+)\s*=\s*(.*\S)\s*$/.exec(text) ?? [];
  if (!key || !word) throw refusal('expected KEY=VALUE, such as tags.share=0');
  const words = new Map(Object.entries({ true: true, on: true, false: false, off: rows.get(key)?.off }));
  const isText = Number.isNaN(Number(word)) || !problemOf(key, word);
  const value = words.get(word.toLowerCase()) ?? (isText ? word : Number(word));
  const problem = problemOf(key, value);
  if (problem) throw refusal(problem);
  return { [key]: value };
}

/** Those whose key has one of the scopes. */
export const overridesIn = (overrides: Overrides | undefined, ...scopes: Scope[]): Overrides =>
  Object.fromEntries(
    Object.entries(overrides ?? {}).filter(([key]) => scopes.some((each) => each === rows.get(key)?.scope)),
  );

export const withoutUnset = (overrides: Overrides): Overrides =>
  Object.fromEntries(Object.entries(overrides).filter(([, value]) => value !== unset));

/** Another kind of optimizer or schedule has other values. Those that both kinds have stay. */
function ofKind(kind: Value, before: object, { rounds }: RunConfig): object {
  const { floor } = runDefaults.inner.schedule;
  const schedules = { cosine: { floor }, wsd: { floor, decayRounds: Math.ceil(rounds / 5) } };
  const usual = Object.entries(valueAt({ ...optimizers, ...schedules }, [`${kind}`]) ?? {});
  return { ...Object.fromEntries(usual.map(([name, value]) => [name, Object(before)[name] ?? value])), kind };
}

/** A new run's settings with its founder's overrides, unchecked. The adapter's are in the graph. Throws `RunConfigError`. */
export function withOverrides(planned: RunConfig, given: Overrides | undefined): RunConfig {
  const overrides = withoutUnset(overridesIn(given, 'run', 'peer', 'capped'));
  const run = structuredClone(planned);
  for (const [key, { path, off }] of rows) {
    const value = overrides[key];
    if (value === undefined || key.startsWith('adapter.')) continue;
    const names = path?.split('.') ?? [];
    const group = valueAt(run, names.slice(0, -1));
    const before = valueAt(run, names);
    const isOptional = key === 'schedule.floorRound' && run.inner.schedule.kind === 'cosine';
    if (!path) run.recipe = { ...run.recipe, [key]: value };
    else if (value === (before ?? off)) continue;
    else if (!group || (before === undefined && !isOptional))
      throw refusal(`this run does not use ${key}; omit it`);
    else if (key.endsWith('.kind')) Object.assign(run.inner, { [`${names[1]}`]: ofKind(value, group, run) });
    else Object.assign(group, { [`${names.at(-1)}`]: value });
  }
  const period = replayPeriodOf(planned);
  if (run.fineTuning && replayPeriodOf(run) !== period)
    run.recipe = { 'replay.every': period, ...run.recipe };
  return run;
}

function protectsLess(key: string, value: Value, before: Value): boolean {
  const { scope, off } = rows.get(key) ?? {};
  const trainsMore = key === 'loss.newWordEvery' ? value < before : value > before;
  return scope === 'owner' ? trainsMore || value === off : scope === 'capped' && trainsMore;
}

/** What an owner must know: overrides without effect, and those that protect its data less. */
export function* recipeWarnings(run: RunConfig, owner: Owner, facts: Facts): Generator<string> {
  const values = explainRecipe(run, owner, facts);
  const usual = explainRecipe(run, { ...owner, set: {} }, facts);
  if (owner.privacy && run.inner.clipNorm === rows.get('optimizer.clipNorm')?.off)
    yield 'the noise of --privacy grows with optimizer.clipNorm, which is off, so the model learns nothing. Create a run that clips.';
  for (const [key, value] of Object.entries(run.recipe ?? {}))
    if (problemOf(key, value))
      yield `ignoring ${key} in the run's recipe, which this version cannot follow. Update murmur.`;
  for (const [key, value] of Object.entries(withoutUnset(owner.set ?? {}))) {
    const before = usual[key]?.value;
    if (!values[key] && value !== rows.get(key)?.off)
      yield `--set ${key} has no effect on this peer, whose recipe does not use it.`;
    else if (before !== undefined && !owner.privacy && protectsLess(key, value, before))
      yield `with --set ${key}=${value}, the model may memorize more of your data than by default. To undo it, pass --set ${key}=${unset}.`;
  }
}
