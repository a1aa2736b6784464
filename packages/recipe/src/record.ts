/** Every value of the training recipe. A row gives a key of `--set`, its range, and who may change it. */
import * as z from 'zod';

export type Value = number | boolean | string;

/** By key, such as `tags.share`. */
export type Overrides = Readonly<Record<string, number | boolean | string>>;

/**
 * Who may change a value. `run`: the founder, for all peers. `peer`: the founder, and each owner for its own peer.
 * `capped`: the same, but the founder can only lower it. `owner`: each owner alone, because it protects the owner's data.
 */
export type Scope = 'run' | 'peer' | 'capped' | 'owner';

export interface Row {
  readonly schema: z.ZodType<Value>;
  readonly scope: Scope;
  /** Switches the ingredient off. It is also the value where no preset has the key. */
  readonly off?: Value | undefined;
  /** Its place in `RunConfig`. The others are local rules, which no other peer checks. */
  readonly path?: string;
}

const stored = <Type extends Value>(path: string, schema: z.ZodType<Type>, off?: Type) =>
  ({ scope: 'run', path, schema, off }) as const;
const local = <Type extends Value>(scope: Scope, schema: z.ZodType<Type>, off: NoInfer<Type>) =>
  ({ scope, schema, off }) as const;

const whole = (min: number, max = 2 ** 31): z.ZodInt => z.int().min(min).max(max);
const upTo = (max: number): z.ZodNumber => z.number().min(0).max(max);
const decay = z.number().min(0).lt(1);
const positive = z.number().positive();
const flag = z.boolean();

/** docs/guides/recipe.md explains each. */
const groups = {
  adapter: {
    rank: local('run', whole(0), 0),
    alpha: { scope: 'run', schema: positive, off: undefined },
    targets: { scope: 'run', schema: z.string().min(1), off: undefined },
  },
  optimizer: {
    kind: stored('inner.optimizer.kind', z.enum(['adamw', 'sgd', 'muon'])),
    learningRate: stored('inner.learningRate', positive.max(10)),
    beta1: stored('inner.optimizer.beta1', decay, 0),
    beta2: stored('inner.optimizer.beta2', decay),
    epsilon: stored('inner.optimizer.epsilon', positive),
    momentum: stored('inner.optimizer.momentum', decay, 0),
    weightDecay: stored('inner.weightDecay', upTo(10), 0),
    clipNorm: stored('inner.clipNorm', positive.max(1e9), 1e9),
    batch: stored('batch', whole(1, 65_536)),
    accumulate: stored('inner.accumulate', whole(1, 1_024), 1),
  },
  schedule: {
    kind: stored('inner.schedule.kind', z.enum(['constant', 'cosine', 'wsd']), 'constant'),
    floor: stored('inner.schedule.floor', upTo(1), 0),
    floorRound: stored('inner.schedule.floorRound', whole(1)),
    decayRounds: stored('inner.schedule.decayRounds', whole(1)),
    warmupRounds: stored('inner.warmupRounds', whole(0, 1e6), 0),
    // Sites of secure aggregation must make identical steps.
    warmupSteps: local('run', whole(0, 1e6), 0),
    peerScaling: local('peer', upTo(1), 0),
    rewarm: local('peer', upTo(1), 0),
    exposureMax: local('owner', upTo(1_000), 0),
    exposureCeiling: local('peer', upTo(1_000), 0),
  },
  loss: {
    goldfishEvery: local(
      'owner',
      whole(0, 1_000).refine((every) => every !== 1, 'expected 0, or 2 or more'),
      0,
    ),
    newWordEvery: local('owner', whole(0, 1_000), 0),
    deduplicate: local('owner', flag, false),
    windowMax: local('peer', whole(0), 0),
    studyMaterial: local('peer', flag, false),
    adaptiveSampling: local('peer', flag, false),
    openingWeight: local('peer', positive.max(100), 1),
  },
  replay: {
    weight: local('peer', upTo(100), 0),
    samples: local('peer', whole(0, 64), 0),
    every: local('peer', whole(1, 1_000), 1),
    clipShare: local('peer', upTo(100), 0),
  },
  tags: {
    share: local('capped', upTo(1), 0),
    maskPrompts: local('owner', flag, false),
    replayShare: local('peer', upTo(0.5), 0),
  },
  privacy: {
    rateFactor: local('peer', upTo(1_000), 0),
    lotSize: local('owner', whole(0, 65_536), 0),
    steps: local('owner', whole(0), 0),
  },
  merge: {
    steps: stored('round.steps', whole(1, 100_000), 1),
    overlap: stored('round.overlapSteps', whole(0, 100_000), 0),
    interpolation: local('peer', upTo(1), 0),
    k: stored('delta.k', whole(1, 4_096), 4_096),
    bits: stored('delta.bits', z.literal([1, 2, 4, 8])),
    feedback: stored('delta.feedback', upTo(1), 0),
    ahead: stored('delta.ahead', upTo(1), 0),
    shift: stored('delta.shift.gain', upTo(0.25), 0),
    momentsEvery: stored('delta.moments.every', whole(0), 0),
    kappa: stored('aggregation.kappa', upTo(16), 0),
    outerStep: stored('outer.0.step', positive.max(100), 1),
  },
  stopping: {
    rounds: stored('rounds', whole(1)),
    early: stored('trusted.earlyStopping', flag, false),
    improvement: local('peer', upTo(1), 0),
    patienceEpochs: local('peer', upTo(1_000), 0),
    patienceStepsMin: local('peer', whole(0), 0),
    patienceStepsMax: local('peer', whole(0), 0),
    validationStepsMax: local('peer', whole(0), 0),
    epochsMax: local('peer', upTo(1e6), 0),
    studyEpochsMax: local('peer', upTo(1e6), 0),
    stepsMin: local('peer', whole(0), 0),
    exposureMin: local('peer', upTo(1_000), 0),
    recall: local('peer', upTo(1), 0),
  },
  personal: {
    rateShare: local('capped', positive.max(10), 1),
    epochsMax: local('capped', upTo(100), 0),
  },
} as const satisfies Record<string, Record<string, Row>>;

type Groups = typeof groups;
type ValueOf<Each> = Each extends Row ? z.output<Each['schema']> | Each['off'] : never;

/** How one peer trains in one run. */
export type Recipe = {
  readonly [Group in keyof Groups]: { readonly [Name in keyof Groups[Group]]: ValueOf<Groups[Group][Name]> };
};

/** A key of `--set`. */
export type Key = { [Group in keyof Groups]: `${Group}.${keyof Groups[Group] & string}` }[keyof Groups];

export type ValueAt<Named extends Key> = Named extends `${infer Group extends keyof Recipe}.${infer Name}`
  ? Exclude<Recipe[Group][Name & keyof Recipe[Group]], undefined>
  : never;

export type Preset = { readonly [Group in keyof Recipe]?: Partial<Recipe[Group]> };

/** By key. */
export const flatten = <Each>(nested: Record<string, Record<string, Each>>): [string, Each][] =>
  Object.entries(nested).flatMap(([group, values]) =>
    Object.entries(values).map(([name, value]): [string, Each] => [`${group}.${name}`, value]),
  );

export const rows: ReadonlyMap<string, Row> = new Map(flatten<Row>(groups));
