/** What follows from the table of settings: their type, their defaults, and how a run stores them. */

import { type RunConfigInput, type RunSizes, runDefaults, second, sizeDefaults } from '@murmuration/base';
import { type Overrides, withoutUnset } from '@murmuration/recipe';
import { adapterOptions, type InnerSettings } from '@murmuration/recipe/presets';
import * as z from 'zod';
import { initSettings, type Setting, settingOfKey } from './setting-table.ts';

type Shape<Table extends Record<string, Setting>> = { [Key in keyof Table]: Table[Key]['schema'] };

export const schemaOfTable = <Table extends Record<string, Setting>>(
  table: Table,
): z.ZodObject<Shape<Table>> =>
  z.object(
    Object.fromEntries(Object.entries(table).map(([key, { schema }]) => [key, schema])) as Shape<Table>,
  );

const settingsSchema = schemaOfTable(initSettings);

/** What was not chosen is absent, so that spreading it overrides nothing. */
export type Defined<Values> = { readonly [Key in keyof Values]: Exclude<Values[Key], undefined> };

export type RunSettings = Defined<z.output<typeof settingsSchema>>;
export type NamedWeights = Exclude<RunSettings['classWeights'], 'balanced' | undefined>;

/** Settings that a task chooses. Those declared here have no flag. */
export interface TaskSettings extends Partial<RunSettings> {
  readonly adamw?: InnerSettings['optimizer'];
  readonly delta?: {
    readonly feedback: number;
    readonly ahead: number;
    readonly momentsEvery?: number;
    readonly outerStep?: number;
  };
  readonly fineTuning?: NonNullable<RunConfigInput['fineTuning']>;
  /** Local rules for all peers, which the founder's `set` overrides. */
  readonly rules?: Overrides;
  readonly isMadeForPrivacy?: true;
  /** LoRA's A is frozen, and computed when the run is created. */
  readonly isWhitened?: true;
  /** Of the rounds, with the schedule `wsd`. */
  readonly decayShare?: number;
  readonly warmupRounds?: number;
  readonly decaySamples?: number;
  readonly trusted?: NonNullable<RunConfigInput['trusted']>;
  /** The schedule with early stopping, where the last round is unknown. By default the rate is constant. */
  readonly openEnded?: InnerSettings['schedule'];
}

const settingDefaults = settingsSchema.parse({}) as RunSettings;

export const flagOf = (key: string): string => `--${key.replace(/[A-Z]/g, '-$&').toLowerCase()}`;

/** Those values of `set` that a flag repeats, as its setting. */
export const settingsIn = (set: Overrides = {}): Partial<RunSettings> =>
  Object.fromEntries(
    Object.entries(withoutUnset(set)).flatMap(([key, value]) => {
      const name = settingOfKey(key);
      return name ? [[name, value]] : [];
    }),
  );

/** Fills in the defaults that suit what was chosen: LoRA, untrusted peers, a large model. */
export function withDefaults<Chosen extends TaskSettings>(
  chosen: Chosen,
  sizes?: RunSizes,
): Chosen & RunSettings {
  const large = sizes && sizeDefaults(sizes);
  const { optimizer = settingDefaults.optimizer } = chosen;
  return {
    ...settingDefaults,
    ...(chosen.train?.kind === 'lora' && adapterOptions),
    ...(chosen.strangers && runDefaults.strangers),
    ...(large && { grace: large.graceMs / second, viewTimeout: large.viewTimeoutMs / second }),
    ...(large?.learningRate && optimizer === 'adamw' && { learningRate: large.learningRate }),
    ...chosen,
  };
}

/** A copy of `run`, with those of `settings` that have a place in it. */
export function withStored<Run extends object>(run: Run, settings: Partial<RunSettings>): Run {
  const copy = { ...run } as Record<string, unknown>;
  for (const [name, { stored }] of Object.entries<Setting>(initSettings)) {
    const given = settings[name as keyof RunSettings];
    if (!stored || given === undefined) continue;
    const [path, convert] = stored;
    const [key = '', group] = path.split('.').reverse();
    const parent: typeof copy = group ? { ...(copy[group] as object) } : copy;
    if (group) copy[group] = parent;
    parent[key] = convert ? convert(given as never) : given;
    if (parent[key] === undefined) delete parent[key];
  }
  return copy as Run;
}
