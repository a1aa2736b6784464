/** The settings of a new run, named as the flags of `murmur init`. `parseRunConfig` checks their upper limits. */
import type { LossSettings, Trainable } from '@murmuration/autodiff';
import {
  aggregationRules,
  classesSchema,
  preparations,
  type RunConfigInput,
  type RunSizes,
  runDefaults,
  sampleKindNames,
  second,
  sizeDefaults,
} from '@murmuration/base';
import * as z from 'zod';
import { contextDefault } from '../prepare/model-from-file.ts';
import type { ChosenSet } from '../use/named-sets.ts';
import { adapterOptions, type InnerSettings } from './defaults.ts';

/** Beyond these, the smaller class of two has no effect on a float32 gradient. */
export const classWeightRange = { min: 1e-6, max: 1e6 } as const;

const count = z.int().min(1);
const text = z.string().min(1);
const texts = z.array(text).readonly();
const classWeight = z
  .tuple([text, z.number().min(classWeightRange.min).max(classWeightRange.max)])
  .readonly();

const trainable = z.union([
  z.object({ kind: z.literal('lora'), rank: z.number() }),
  z.object({ kind: z.literal('pattern'), patterns: texts }),
  z.object({ kind: z.literal('all') }),
]);

/** The code that uses such an object checks its contents. */
const objectWith = <Value>(key: keyof Value & string): z.ZodCustom<Value, Value> =>
  z.custom<Value>((value) => key in Object(value), `expected an object with "${key}"`);

export const settingsSchema = z.object({
  name: text.default('common model'),
  /** A Hugging Face name or folder, a GGUF file or an ONNX file. Without it, a model is trained from scratch. */
  model: text.optional(),
  train: z
    .custom<Trainable>(
      (value) => trainable.safeParse(value).success,
      "expected { kind: 'lora', rank }, { kind: 'pattern', patterns } or { kind: 'all' }",
    )
    .optional(),
  frozenBits: z.literal([32, 16, 8, 4]).optional(),
  thinking: z.enum(['on', 'off']).optional(),
  classes: classesSchema.readonly().optional(),
  /** Pairs of a class name and its weight; other classes have weight 1. */
  classWeights: z.union([z.literal('balanced'), z.array(classWeight).readonly()]).optional(),
  samples: z.enum(sampleKindNames).optional(),
  loss: objectWith<LossSettings>('kind').optional(),
  mode: z.enum(['as-exported', 'training', 'inference']).optional(),
  tokenizer: text.optional(),
  tokens: text.optional(),
  targets: text.optional(),
  tying: z.boolean().default(true),

  // A transformer that is trained from scratch.
  width: count.default(128),
  layers: count.default(4),
  heads: count.default(4),
  /** Share of the parameters that are each peer's own part. */
  parts: z.number().min(0.05).max(0.95).optional(),
  /** Size of a tokenizer that is trained on `texts`. */
  vocabulary: count.optional(),
  texts: texts.optional(),

  // Local training.
  rounds: count.default(runDefaults.rounds),
  steps: count.default(runDefaults.steps),
  overlap: z.int().default(runDefaults.overlapSteps),
  batch: count.default(runDefaults.batch),
  context: count.default(contextDefault),
  accumulate: count.default(runDefaults.inner.accumulate),
  optimizer: z.enum(['adamw', 'sgd', 'muon']).default('adamw'),
  learningRate: z.number().positive().default(runDefaults.inner.learningRate),
  weightDecay: z.number().default(runDefaults.inner.weightDecay),
  clip: z.number().default(runDefaults.inner.clipNorm),
  schedule: z.enum(['constant', 'cosine', 'wsd']).default('cosine'),
  decayRounds: count.optional(),

  // Compression and aggregation. Durations are in seconds.
  k: count.default(runDefaults.k),
  kMin: count.optional(),
  bits: z.literal([1, 2, 4, 8]).default(runDefaults.bits),
  aggregation: z.enum(aggregationRules).default(runDefaults.aggregation),
  fragments: count.optional(),
  shift: z.number().optional(),
  grace: z.number().default(runDefaults.graceMs / second),
  viewTimeout: z.number().default(runDefaults.viewTimeoutMs / second),

  // Membership and consensus.
  founder: texts.optional(),
  spare: texts.optional(),
  address: texts.optional(),
  closed: z.boolean().default(false),
  quorum: z.enum(['crash', 'byzantine']).default(runDefaults.quorum),
  earnedAfter: z.int().optional(),
  silentAfter: z.int().optional(),
  stall: z.number().optional(),
  voters: count.default(runDefaults.membership.votersMax),
  /** The guarantee that all peers must train with; with `asked: null`, each declares its own. */
  askPrivacy: objectWith<NonNullable<RunConfigInput['privacy']>>('asked').optional(),

  // Untrusted peers.
  strangers: z.boolean().default(false),
  before: z.array(z.enum(preparations)).readonly().optional(),
  liars: z.number().optional(),
  weights: z.enum(['equal', 'text', 'samples']).default('equal'),
  scores: z.enum(['none', 'shown', 'weigh']).default('none'),

  // A public run, which a request makes with `pool`.
  /** The shortest round, in seconds. */
  minRound: z.number().min(0.1).max(86_400).optional(),
  anonymousShare: z.number().gt(0).lt(1).optional(),

  evaluation: z.array(objectWith<ChosenSet>('path')).readonly().optional(),
  evaluateEvery: count.default(100),
});

/** What was not chosen is absent, so that spreading it overrides nothing. */
export type Defined<Values> = { readonly [Key in keyof Values]: Exclude<Values[Key], undefined> };

export type RunSettings = Defined<z.output<typeof settingsSchema>>;
export type NamedWeights = Exclude<RunSettings['classWeights'], 'balanced' | undefined>;

/** Settings that a task chooses. Those declared here have no flag. */
export interface Recipe extends Partial<RunSettings> {
  readonly adamw?: InnerSettings['optimizer'];
  readonly delta?: { readonly feedback: number; readonly ahead: number; readonly momentsEvery?: number };
  readonly fineTuning?: NonNullable<RunConfigInput['fineTuning']>;
  readonly warmupRounds?: number;
  readonly decaySamples?: number;
  readonly trusted?: NonNullable<RunConfigInput['trusted']>;
  /** The schedule with early stopping, where the last round is unknown. By default the rate is constant. */
  readonly openEnded?: InnerSettings['schedule'];
}

export const settingDefaults = settingsSchema.parse({}) as RunSettings;

export const flagOf = (key: string): string => `--${key.replace(/[A-Z]/g, '-$&').toLowerCase()}`;

/** Fills in the defaults that suit what was chosen: LoRA, untrusted peers, a large model. */
export function withDefaults<Chosen extends Recipe>(chosen: Chosen, sizes?: RunSizes): Chosen & RunSettings {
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
