/**
 * Derives a peer's recipe. Each layer overrides those before it: the presets, the run's settings, the run's `recipe`, and
 * the owner's overrides. The last two change only what a preset has, so they cannot give a private peer a tag, or study
 * material to an owner who declined it.
 */
import {
  fineTunesText,
  hasGivenWeights,
  outerStepAt,
  type PeerId,
  type RunConfig,
  taskTraitsOf,
} from '@murmuration/base';
import { presets, replayEveryMax } from './presets/local-rules.ts';
import { flatten, type Overrides, type Preset, type Recipe, type Row, rows, type Value } from './record.ts';

/** What a peer's owner has chosen. */
export interface Owner {
  readonly self?: PeerId | undefined;
  readonly memorize?: boolean | undefined;
  readonly privacy?: unknown;
  /** Of an engine that only evaluates a private peer's data. */
  readonly unit?: string | undefined;
  readonly set?: Overrides | undefined;
}

/** What the run's graph and the peer's data show. */
export interface Facts {
  readonly adapter?: Preset['adapter'] | undefined;
  readonly hasLossMask?: boolean | undefined;
  /** Whether the adapters were chosen for DP-SGD. */
  readonly isMadeForPrivacy?: boolean | undefined;
  readonly study?: { readonly passages: number; readonly conversations: number } | undefined;
}

export const isMostlyPassages = (study: Facts['study']): boolean =>
  study !== undefined && study.passages > study.conversations;

/** A step that replays for several learns little of its data, so only a run with a raised outer learning rate affords it. */
export const replayPeriodOf = (run: RunConfig): number =>
  outerStepAt(run, 0) > 1 ? Math.min(replayEveryMax, run.round.steps) : 1;

/** A run was not made for DP-SGD if it stops early, or is somebody else's pool or part with small batches. */
function needsOwnLots(run: RunConfig, { self }: Owner): boolean {
  const isOfOthers = (run.pools ?? run.partOf) && !run.privacy && !run.founders.some((each) => each === self);
  const isSmall = run.batch * run.inner.accumulate < presets['private-guest'].privacy.lotSize;
  return Boolean(run.trusted?.earlyStopping || (isOfOthers && isSmall));
}

function conditionsOf(run: RunConfig, owner: Owner, facts: Facts): Record<keyof typeof presets, unknown> {
  const { generates, patience } = taskTraitsOf(run.data);
  const { memorize, privacy } = owner;
  // With privacy units a sample must depend on its own unit alone.
  const canMask = generates && facts.hasLossMask && !privacy && owner.unit === undefined;
  const masks = canMask && memorize === false;
  // A lot of DP-SGD, a site's summed step and a part's prompts must consist of the peer's own samples.
  const replaysOthers = generates && !(privacy || run.sites || run.partOf || run.delta.localFrom);
  const stops = run.trusted?.earlyStopping && !privacy;
  return {
    default: true,
    'fine-tuning': run.fineTuning,
    'no-memorize': masks,
    memorize: canMask && run.fineTuning && memorize !== false,
    // A part's targets begin with the prompt, and sites must agree on their loss.
    passages: isMostlyPassages(facts.study) && !run.partOf && !run.sites,
    'generative-replay': replaysOthers,
    tags: replaysOthers && (memorize || masks),
    private: privacy && facts.isMadeForPrivacy,
    'private-guest': privacy && fineTunesText(run) && needsOwnLots(run, owner),
    'early-stopping': stops,
    'no-memorize-stopping': stops && masks,
    'pretraining-stopping': stops && patience === 'text' && !hasGivenWeights(run),
    'supervised-stopping': stops && patience === 'rows',
    'study-stopping': stops && facts.study,
    'passages-stopping': stops && isMostlyPassages(facts.study),
  };
}

/** A value of the recipe. */
export interface RecipeValue {
  readonly value: Value;
  /** `preset NAME`, `run` or `owner`. A new run's plan divides `run` into `planner`, `flag` and `set`. */
  readonly origin: string;
}

export const valueAt = (settings: object, path: readonly string[]): unknown =>
  path.reduce<unknown>((group, name) => Object(group)[name], settings);

const mayFounderSet = ({ scope }: Row, value: Value, before: Value): boolean =>
  scope === 'capped' ? value <= before : scope !== 'owner';

/** The values that apply to a peer, by key, in the record's order. */
export function explainRecipe(run: RunConfig, owner: Owner, facts: Facts = {}): Record<string, RecipeValue> {
  const values = new Map<string, RecipeValue>();
  function take(preset: Preset, origin: string): void {
    for (const [key, value] of flatten<Value | undefined>(preset))
      if (value !== undefined) values.set(key, { value, origin });
  }
  function override(overrides: Overrides, origin: string, isAllowed: typeof mayFounderSet): void {
    for (const [key, value] of Object.entries(overrides)) {
      const [row, before] = [rows.get(key), values.get(key)];
      if (before && row?.schema.safeParse(value).success && isAllowed(row, value, before.value))
        values.set(key, { value, origin });
    }
  }
  const conditions = conditionsOf(run, owner, facts);
  for (const [name, applies] of Object.entries(conditions))
    if (applies) take(presets[name as keyof typeof presets], `preset ${name}`);
  if (run.fineTuning) take({ replay: { weight: run.fineTuning.replay, every: replayPeriodOf(run) } }, 'run');
  override(run.recipe ?? {}, 'run', mayFounderSet);
  // Small steps share one replay, but a private guest's lots are large.
  if (run.fineTuning && conditions['private-guest']) take({ replay: { every: replayPeriodOf(run) } }, 'run');
  override(owner.set ?? {}, 'owner', ({ scope }) => scope !== 'run');
  take({ adapter: facts.adapter ?? {} }, 'run');
  return Object.fromEntries(
    [...rows].flatMap(([key, { path }]) => {
      const each = path ? { value: valueAt(run, path.split('.')) as Value, origin: 'run' } : values.get(key);
      return each?.value === undefined ? [] : [[key, each]];
    }),
  );
}

/** What does not apply to the peer is off. */
export function recipeOf(run: RunConfig, owner: Owner, facts?: Facts): Recipe {
  const values = explainRecipe(run, owner, facts);
  const recipe: Record<string, object> = {};
  for (const [key, { off }] of rows) {
    const [group = '', name = ''] = key.split('.');
    recipe[group] = { ...recipe[group], [name]: values[key]?.value ?? off };
  }
  return recipe as Recipe;
}
