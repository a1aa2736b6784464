/** Every setting of a new run. A row gives the key of a request, the flag of `init`, `train` and `amend`, and the stored value. */

import {
  aggregationRules,
  classesSchema,
  pixelRangeSchema,
  preparations,
  type RunConfigInput,
  runDefaults,
  sampleKindNames,
  second,
} from '@murmuration/base';
import type { LossSettings, Trainable } from '@murmuration/graph';
import { type RecipeKey, rows, type ValueAt } from '@murmuration/recipe';
import * as z from 'zod';
import { contextDefault } from '../prepare/model-from-file.ts';
import type { ChosenSet } from '../use/named-sets.ts';

type Run = Required<RunConfigInput>;
type Path = { [Key in keyof Run]: Key | `${Key}.${keyof Run[Key] & string}` }[keyof Run];

export interface Setting {
  /** With the default of `init`. `parseRunConfig` checks upper limits. */
  readonly schema: z.ZodDefault | z.ZodOptional;
  /** The key of `--set` for the same value. */
  readonly key?: RecipeKey;
  /** Of the flag, with the range of a number unless that is the schema's. A switch has none. */
  readonly argument?: readonly [name: string, min?: number, max?: number];
  readonly help: string;
  /** Its place in `RunConfig`, unless it shapes the model or depends on other settings. */
  readonly stored?: readonly [path: Path, convert?: (value: never) => unknown];
  readonly amendable?: true;
}
type Group = Readonly<Record<string, Setting>>;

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

const inMs = (seconds: number): number => Math.round(seconds * second);

/** A setting that repeats a key of `--set` has that key's range. It has its place in the run, too, unless other values move with it. */
function ofRecipe<Key extends RecipeKey>(key: Key) {
  const { schema, path } = rows.get(key) as { readonly schema: z.ZodType; readonly path?: string };
  const isPlain = path !== undefined && path.split('.').length <= 2;
  return {
    key,
    schema: (schema as z.ZodType<ValueAt<Key>, ValueAt<Key>>).optional(),
    ...(isPlain && { stored: [path as Path] as const }),
  };
}

function withDefault<Key extends RecipeKey>(key: Key, usual: ValueAt<Key>) {
  const row = ofRecipe(key);
  return { ...row, schema: row.schema.unwrap().default(usual as z.util.NoUndefined<ValueAt<Key>>) };
}

const common = {
  model: {
    schema: text.optional(),
    argument: ['<file>'],
    help:
      'pretrained or custom model to train: a Hugging Face name or folder, a GGUF file, or an ONNX file ' +
      '(see `murmur model show`)',
  },
  train: {
    schema: z
      .custom<Trainable>(
        (value) => trainable.safeParse(value).success,
        "expected { kind: 'lora', rank }, { kind: 'pattern', patterns } or { kind: 'all' }",
      )
      .optional(),
    argument: ['<what>'],
    help:
      'parameters to train: lora (LoRA of rank 8 on all matrices), lora:r=16,targets=PATTERN,…, ' +
      'names:PATTERN,… or all (default: all)',
  },
  name: {
    schema: text.default('common model'),
    argument: ['<text>'],
    help: 'name of the run',
    stored: ['name'],
  },
  rounds: {
    ...withDefault('stopping.rounds', runDefaults.rounds),
    argument: ['<count>'],
    help: 'length of the run, in rounds',
    amendable: true,
  },
  address: {
    schema: texts.optional(),
    argument: ['<multiaddr>'],
    help: 'public address of this peer, to put in the link; repeatable',
  },
  closed: {
    schema: z.boolean().default(false),
    help: 'connecting requires the secret in the link (default, except with --strangers or --pool)',
  },
} satisfies Group;

const transformer = {
  width: { schema: count.default(128), argument: ['<count>', 8, 16_384], help: 'hidden size' },
  layers: { schema: count.default(4), argument: ['<count>', 1, 256], help: 'number of layers' },
  heads: { schema: count.default(4), argument: ['<count>', 1, 256], help: 'number of attention heads' },
  parts: {
    schema: z.number().min(0.05).max(0.95).optional(),
    argument: ['<share>'],
    help:
      "share of a peer's parameters, such as 60%, that are its own part for its language or field; only " +
      'the trunk is shared',
  },
  vocabulary: {
    schema: count.optional(),
    argument: ['<count>', 300, 131_072],
    help:
      'train a tokenizer with this many tokens on --texts, balanced across their languages (default: one ' +
      'token per byte)',
  },
  texts: {
    schema: texts.optional(),
    argument: ['<path>'],
    help: 'text for --vocabulary: a file or folder per language (repeatable), or one folder with a subfolder per language',
  },
} satisfies Group;

const modelFile = {
  classes: {
    schema: classesSchema.readonly().optional(),
    argument: ['<names>'],
    help: 'class names in the order of their indices, such as benign,malignant',
  },
  classWeights: {
    schema: z.union([z.literal('balanced'), z.array(classWeight).readonly()]).optional(),
    argument: ['<weights>'],
    help: 'weights of classes in the cross-entropy, by name or else by index, such as sick=9 (default: 1 each)',
  },
  pixelRange: {
    schema: pixelRangeSchema.optional(),
    argument: ['<min,max>'],
    help:
      'stored values of 16-bit, signed and floating-point images that become black and white, such as ' +
      "-160,240 (default: per-image, each image's own minimum and maximum)",
  },
  thinking: {
    schema: z.enum(['on', 'off']).optional(),
    argument: ['<mode>'],
    help: 'whether a reasoning model thinks before it answers (default: as in its chat template)',
  },
  frozenBits: {
    schema: z.literal([4, 8, 16, 32]).optional(),
    argument: ['<count>'],
    help:
      'quantization of the frozen matrices in bits per weight, on disk and in memory (default: 8; 4 for a ' +
      'GGUF file of at most 4 bits; 32 for ONNX)',
  },
  samples: {
    schema: z.enum([...sampleKindNames, 'own']).optional(),
    argument: ['<kind>'],
    help: 'kind of training data; own: attached jobs read their own, and --model is any folder of safetensors (default: text for a Hugging Face or GGUF model, own for an unsupported architecture, otherwise arrays)',
  },
  loss: {
    schema: objectWith<LossSettings>('kind').optional(),
    argument: ['<loss>'],
    help:
      'loss function: cross-entropy, mse or bce, with optional settings (cross-entropy:smoothing=0.1,mask;' +
      ' also ignore=, axis=, output=), or output[:NAME] for a loss that the model computes (default for ' +
      'ONNX: its scalar output)',
  },
  mode: {
    schema: z.enum(['as-exported', 'training', 'inference']).optional(),
    argument: ['<mode>'],
    help: 'mode of dropout and batch normalization during training (default: as-exported)',
  },
  tokenizer: {
    schema: text.optional(),
    argument: ['<path>'],
    help:
      'tokenizer for text: a tokenizer.json, its folder, a Hugging Face name, or bytes; also for a ' +
      'transformer trained from scratch',
  },
  tokens: {
    schema: text.optional(),
    argument: ['<input>'],
    help: 'with --samples text: name of the input for the token ids',
  },
  targets: {
    schema: text.optional(),
    argument: ['<input>'],
    help: 'with --samples text: name of the input for the next-token labels, if any',
  },
  tying: {
    schema: z.boolean().default(true),
    help: 'disable weight tying: keep an output head that equals the embedding as a separate weight',
  },
} satisfies Group;

const localTraining = {
  steps: {
    ...withDefault('merge.steps', runDefaults.steps),
    argument: ['<count>'],
    help: 'inner (local) optimizer steps per peer and round',
    amendable: true,
  },
  overlap: {
    ...withDefault('merge.overlap', runDefaults.overlapSteps),
    argument: ['<count>'],
    help: 'maximum inner steps while a contribution awaits certification',
  },
  batch: {
    ...withDefault('optimizer.batch', runDefaults.batch),
    argument: ['<count>'],
    help: 'samples per micro-batch',
  },
  context: {
    schema: count.default(contextDefault),
    argument: ['<tokens>', 2, 65_536],
    help: 'context length: tokens per text sample',
  },
  accumulate: {
    ...withDefault('optimizer.accumulate', runDefaults.inner.accumulate),
    argument: ['<count>'],
    help: 'gradient accumulation: micro-batches per inner step',
    amendable: true,
  },
  optimizer: {
    ...withDefault('optimizer.kind', 'adamw'),
    argument: ['<name>'],
    help: 'inner optimizer; sgd has Nesterov momentum, muon applies to matrices',
  },
  learningRate: {
    ...ofRecipe('optimizer.learningRate'),
    // For these three, a program may exceed the flag's range.
    schema: z.number().positive().default(runDefaults.inner.learningRate),
    argument: ['<value>', 1e-9, 10],
    help: 'peak learning rate',
    amendable: true,
  },
  weightDecay: {
    ...ofRecipe('optimizer.weightDecay'),
    schema: z.number().default(runDefaults.inner.weightDecay),
    argument: ['<value>', 0, 10],
    help: 'decoupled weight decay',
    amendable: true,
  },
  clip: {
    ...ofRecipe('optimizer.clipNorm'),
    schema: z.number().default(runDefaults.inner.clipNorm),
    argument: ['<norm>', 1e-9, 1e9],
    help: 'gradient clipping: maximum norm per step',
  },
  schedule: {
    ...withDefault('schedule.kind', 'cosine'),
    argument: ['<name>'],
    help: 'learning-rate schedule after the warmup; wsd is warmup-stable-decay',
    amendable: true,
  },
  decayRounds: {
    ...ofRecipe('schedule.decayRounds'),
    argument: ['<count>'],
    help: 'length of the final decay of --schedule wsd (default: a fifth of --rounds)',
    amendable: true,
  },
  seed: {
    schema: z.uint32().optional(),
    argument: ['<number>', 0, 2 ** 32 - 1],
    help: 'seed of the initial weights, validation split and sample order; never of keys or DP noise (default: random)',
    stored: ['seed'],
  },
} satisfies Group;

const compression = {
  k: {
    ...withDefault('merge.k', runDefaults.k),
    argument: ['<count>'],
    help: 'top-k sparsification: values sent per chunk of 4,096',
    amendable: true,
  },
  kMin: {
    schema: count.optional(),
    argument: ['<count>', 1, 4_096],
    help: `smallest k for a peer with a slow uplink, at most --k (default: ${runDefaults.kMin})`,
    stored: ['delta.kMin'],
  },
  bits: {
    ...withDefault('merge.bits', runDefaults.bits),
    argument: ['<count>'],
    help: 'quantization: bits per sent value',
    amendable: true,
  },
  aggregation: {
    schema: z.enum(aggregationRules).default(runDefaults.aggregation),
    argument: ['<rule>'],
    help: "rule that combines the peers' deltas",
    stored: ['aggregation.rule'],
  },
  fragments: {
    schema: count.optional(),
    argument: ['<count>', 1, 1_024],
    help:
      'split the model into this many fragments and send one per round: lower peak bandwidth, slower ' +
      'convergence (default: 1)',
    stored: ['delta.fragments'],
  },
  shift: {
    key: 'merge.shift',
    schema: z.number().optional(),
    argument: ['<gain>', 1e-6, 0.25],
    help: 'client-drift correction, gain per round; 0.005 lowers the loss and uses more memory (default: off)',
    stored: ['delta.shift', (gain: number) => ({ gain, decay: 2 * gain })],
  },
  grace: {
    schema: z.number().default(runDefaults.graceMs / second),
    argument: ['<seconds>', 0, 86_400],
    help: 'how long a round waits for a straggler: a member that contributed recently; longer by default for a large model',
    stored: ['round.graceMs', inMs],
    amendable: true,
  },
  viewTimeout: {
    schema: z.number().default(runDefaults.viewTimeoutMs / second),
    argument: ['<seconds>', 0.05, 86_400],
    help: "how long members wait at most for a round's proposer; longer by default for a large model",
    stored: ['round.viewTimeoutMs', inMs],
  },
} satisfies Group;

const membership = {
  founder: {
    schema: texts.optional(),
    argument: ['<peer id>'],
    help: 'peer id of a co-founder (see `murmur id`); repeatable',
    amendable: true,
  },
  spare: {
    schema: texts.optional(),
    argument: ['<file>'],
    help:
      'spare key that lets one of two founders recover the run without the other: a key file (created if ' +
      'missing) or its id (see `murmur id --spare`); repeatable',
  },
  quorum: {
    schema: z.enum(['crash', 'byzantine']).default(runDefaults.quorum),
    argument: ['<mode>'],
    help: 'fault model: crash tolerates offline members (a majority decides), byzantine also malicious ones',
    stored: ['quorum'],
  },
  earnedAfter: {
    schema: z.int().optional(),
    argument: ['<rounds>', 0, 1_000_000],
    help:
      'certified rounds that a guest must contribute to before it can become a member; 0: by invitation ' +
      `only (default: ${runDefaults.membership.earnedAfter})`,
    stored: ['membership.earnedAfter'],
  },
  silentAfter: {
    schema: z.int().optional(),
    argument: ['<rounds>', 0, 1_000_000],
    help:
      'retire a member after this many rounds without a contribution; 0: never (default: ' +
      `${runDefaults.membership.silentAfter})`,
    stored: ['membership.silentAfter'],
  },
  stall: {
    schema: z.number().optional(),
    argument: ['<seconds>', 0, 2_000_000],
    help:
      'time without a certified round after which the remaining members may continue without a quorum; 0: ' +
      `never (default: ${runDefaults.membership.stallMs / second})`,
    stored: ['membership.stallMs', inMs],
  },
  voters: {
    schema: count.default(runDefaults.membership.votersMax),
    argument: ['<count>', 1, 128],
    help: 'maximum number of voters; with more members a committee votes, redrawn after each membership change',
    stored: ['membership.votersMax'],
  },
} satisfies Group;

const privacy = {
  askPrivacy: {
    schema: objectWith<NonNullable<RunConfigInput['privacy']>>('asked').optional(),
    argument: ['<guarantee>'],
    help:
      'accept contributions only from peers whose --privacy is at least this strong, such as ' +
      'epsilon=8,delta=1e-6 or epsilon=8,unit=patient; "optional" accepts all peers, and each declares its' +
      " guarantee (default: the founder's --privacy)",
    stored: ['privacy'],
  },
} satisfies Group;

const untrusted = {
  strangers: {
    schema: z.boolean().default(false),
    help:
      'defend against untrusted peers; short for --quorum byzantine --weights text --before ' +
      'copies,opposites --scores weigh --liars 0.25; only invited members vote',
  },
  liars: {
    schema: z.number().optional(),
    argument: ['<share>', 0.001, 0.499],
    help: 'assumed fraction of Byzantine peers, below 0.5; robust aggregation assumes 0.25 by default',
    stored: ['aggregation.liars'],
  },
  before: {
    schema: z.array(z.enum(preparations)).readonly().optional(),
    argument: ['<list>'],
    help:
      'steps before --aggregation, comma-separated: copies (down-weight near-duplicate deltas), opposites ' +
      '(drop opposing deltas), buckets (bucketing), neighbours (nearest-neighbor mixing)',
    stored: ['aggregation.before'],
  },
  weights: {
    schema: z.enum(['equal', 'text', 'samples']).default('equal'),
    argument: ['<what>'],
    help: 'aggregation weights: equal for all members, or by the amount of text that each peer contributes',
    stored: ['aggregation.weights', (basis: string) => (basis === 'equal' ? undefined : basis)],
    amendable: true,
  },
  scores: {
    schema: z.enum(['none', 'shown', 'weigh']).default('none'),
    argument: ['<use>'],
    help:
      "members score other peers' deltas on their own validation split; shown only reports the scores, " +
      'weigh also down-weights harmful peers',
    stored: ['scores', (use: string) => (use === 'none' ? undefined : { weigh: use === 'weigh' })],
  },
} satisfies Group;

const publicRuns = {
  minRound: {
    schema: z.number().min(0.1).max(86_400).optional(),
    argument: ['<seconds>', 0.1, 86_400],
    help:
      'shortest round of a public run, in which volunteers download and train; at first chosen from the ' +
      'size of the model',
    stored: ['pools.roundMs', inMs],
    amendable: true,
  },
  anonymousShare: {
    schema: z.number().gt(0).lt(1).optional(),
    argument: ['<share>', 0.001, 0.999],
    help: 'the most that uninvited volunteers weigh together in a pool; at first 0.2',
    stored: ['pools.anonymousShare'],
    amendable: true,
  },
} satisfies Group;

const evaluation = {
  evaluation: {
    schema: z.array(objectWith<ChosenSet>('path')).readonly().optional(),
    argument: ['<file[:limit]>'],
    help:
      'evaluation set that members run on the shared model: text, multiple-choice questions, prompt tests,' +
      ' or the built-in fluency or manners; a result beyond the limit (arc.jsonl:40%, novel.txt:2.5) ' +
      'blocks releases until it is reviewed; repeatable',
  },
  evaluateEvery: {
    schema: count.default(100),
    argument: ['<rounds>', 1, 2 ** 31],
    help: 'rounds between evaluations',
  },
} satisfies Group;

/** By their headings in the help of `init`. */
export const settingGroups = {
  'Options:': common,
  'Transformer trained from scratch (without --model):': transformer,
  'Model from a file (with --model):': modelFile,
  'Local training (inner steps):': localTraining,
  'Compression and aggregation:': compression,
  'Membership and consensus:': membership,
  'Differential privacy:': privacy,
  'Untrusted peers and poisoning:': untrusted,
  'Public runs:': publicRuns,
  'Evaluation:': evaluation,
};

export const initSettings = {
  ...common,
  ...transformer,
  ...modelFile,
  ...localTraining,
  ...compression,
  ...membership,
  ...privacy,
  ...untrusted,
  ...publicRuns,
  ...evaluation,
};

/** These need a task, which `init` lacks. */
const taskSettings = {
  label: {
    schema: z.string().optional(),
    argument: ['<column>'],
    help: 'column to predict: trains a classifier or a regression on a table; repeat it for several labels of a text',
  },
  schema: {
    schema: z.string().optional(),
    argument: ['<file>'],
    help:
      'columns of the table: a TOML or JSON schema, or an example table that all peers may know (default: ' +
      'inferred from --data)',
  },
  duration: {
    schema: z.string().optional(),
    argument: ['<column>'],
    help: 'time to the event in --label, or to censoring: trains a survival model',
  },
  horizon: {
    schema: z.number().positive().optional(),
    argument: ['<time>', 1e-6, 1e12],
    help: 'report the risk by this time, in the unit of --duration (default: about its mean)',
  },
  minPeers: {
    schema: z.int().min(1).optional(),
    argument: ['<count>', 1, 256],
    help:
      'start training once this many peers with data are online, this one included unless it is an ' +
      '--observer (default: 1)',
  },
  replay: {
    ...ofRecipe('replay.weight'),
    argument: ['<weight>'],
    help:
      "weight of the KL regularization that keeps a language model's abilities; lower it for a new voice or language" +
      ' everywhere; 0 also turns study material off',
  },
} satisfies Group;

export const settingTable = { ...initSettings, ...taskSettings };
export type SettingName = keyof typeof settingTable;

/** The setting that repeats a key of `--set`. */
export const settingOfKey = (key: string): SettingName | undefined =>
  Object.entries<Setting>(settingTable).find(([, row]) => row.key === key)?.[0] as SettingName | undefined;
