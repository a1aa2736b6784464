/** What `murmur init` can be told. */
import { aggregationRules, classesSchema, type RunConfigInput, runDefaults, second } from '@murmuration/base';
import { contextDefault } from '@murmuration/run';
import {
  classWeightRange,
  isSetting,
  type NamedWeights,
  optimizers,
  type RunSettings,
  settingDefaults,
} from '@murmuration/run/internal';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withEvaluationOptions } from './evaluation-options.ts';
import {
  collect,
  collectAddresses,
  decimalNumber,
  guaranteeOf,
  shortText,
  wholeNumber,
  withJson,
  withStore,
} from './options.ts';
import { withPublicOptions, withStrangersOptions } from './strangers-options.ts';
import { trainOption, withModelFileOptions } from './training-options.ts';

function partShare(text: string): number {
  const share = text.endsWith('%') ? Number(text.slice(0, -1)) / 100 : Number(text);
  if (share >= 0.05 && share <= 0.95) return share;
  throw new InvalidArgumentError('Expected a share from 5% to 95%, such as 60%.');
}

const { earnedAfter, silentAfter, stallMs, votersMax } = runDefaults.membership;

/** The settings of a run that were typed. The library chooses the others: a default here is only for `--help`. */
export const typedSettings = (command: Command): Partial<RunSettings> =>
  Object.fromEntries(
    Object.entries(command.opts())
      .filter(([key]) => isSetting(key) && command.getOptionValueSource(key) === 'cli')
      .map(([key, value]) => [key, key === 'bits' || key === 'frozenBits' ? Number(value) : value]),
  );

export function parseClassWeights(text: string): NamedWeights | 'balanced' {
  if (text.trim().toLowerCase() === 'balanced') return 'balanced';
  const { min, max } = classWeightRange;
  return text.split(',').map((part) => {
    const [, name, number] = /^(.+)=([^=]+)$/su.exec(part.trim()) ?? [];
    const weight = Number(number);
    if (name !== undefined && weight >= min && weight <= max) return [name, weight];
    throw new InvalidArgumentError(
      `Expected balanced, or CLASS=WEIGHT,… with weights from ${min} to ${max}, such as sick=9.`,
    );
  });
}

/** A unit that nobody names is any. */
function askedPrivacy(text: string): NonNullable<RunConfigInput['privacy']> {
  if (text === 'optional') return { asked: null };
  const { unit, ...asked } = guaranteeOf(text);
  return { asked: /(^|,)\s*unit\s*=/.test(text) ? { ...asked, unit } : asked };
}

export function classNames(text: string): string[] {
  const { data } = classesSchema.safeParse(text.split(',').map((name) => name.trim()));
  if (!data) throw new InvalidArgumentError('Expected two or more different names, separated by commas.');
  return data;
}

/** The options that most runs need. Help lists them first. */
const withCommon = (command: Command): Command =>
  withJson(
    withStore(command)
      .option(
        '--model <file>',
        'pretrained or custom model to train: a Hugging Face name or folder, a GGUF file, ' +
          'or an ONNX file (see `murmur model show`)',
      )
      .addOption(trainOption())
      .option('--name <text>', 'name of the run', shortText(64), settingDefaults.name)
      .option(
        '--rounds <count>',
        'length of the run, in rounds',
        wholeNumber(1, 2 ** 31),
        settingDefaults.rounds,
      )
      .option(
        '--address <multiaddr>',
        'public address of this peer, to put in the link; repeatable',
        collectAddresses,
      )
      .option('--closed', 'create a closed run: connecting requires the secret in its link', false),
  );

/** Who founds the run, who votes, and what peers must guarantee. */
const withMembership = (command: Command): Command =>
  command
    .optionsGroup('Membership and consensus:')
    .option('--founder <peer id>', 'peer id of a co-founder (see `murmur id`); repeatable', collect)
    .option(
      '--spare <file>',
      'spare key that lets one of two founders recover the run without the other: a key file (created ' +
        'if missing) or its id (see `murmur id --spare`); repeatable',
      collect,
    )
    .addOption(
      new Option(
        '--quorum <mode>',
        'fault model: crash tolerates offline members (a majority decides), ' +
          'byzantine also malicious ones',
      )
        .choices(['crash', 'byzantine'])
        .default('crash'),
    )
    .option(
      '--earned-after <rounds>',
      'certified rounds that a guest must contribute to before it can become a member; 0: by invitation ' +
        `only (default: ${earnedAfter})`,
      wholeNumber(0, 1_000_000),
    )
    .option(
      '--silent-after <rounds>',
      `retire a member after this many rounds without a contribution; 0: never (default: ${silentAfter})`,
      wholeNumber(0, 1_000_000),
    )
    .option(
      '--stall <seconds>',
      'time without a certified round after which the remaining members may continue without a ' +
        `quorum; 0: never (default: ${stallMs / second})`,
      decimalNumber(0, 2_000_000),
    )
    .option(
      '--voters <count>',
      'maximum number of voters; with more members a committee votes, redrawn after each membership change',
      wholeNumber(1, 128),
      votersMax,
    )
    .optionsGroup('Differential privacy:')
    .option(
      '--ask-privacy <guarantee>',
      'accept contributions only from peers whose --privacy is at least this strong, such as ' +
        'epsilon=8,delta=1e-6 or epsilon=8,unit=patient; "optional" accepts all peers, and each declares ' +
        'its guarantee',
      askedPrivacy,
    );

const withModel = (command: Command): Command =>
  withModelFileOptions(
    command
      .optionsGroup('Transformer trained from scratch (without --model):')
      .option('--width <count>', 'hidden size', wholeNumber(8, 16_384), settingDefaults.width)
      .option('--layers <count>', 'number of layers', wholeNumber(1, 256), settingDefaults.layers)
      .option('--heads <count>', 'number of attention heads', wholeNumber(1, 256), settingDefaults.heads)
      .option(
        '--parts <share>',
        "share of a peer's parameters, such as 60%, that are its own part for its language or field; only the trunk is shared",
        partShare,
      )
      .option(
        '--vocabulary <count>',
        'train a tokenizer with this many tokens on --texts, balanced across their languages (default: ' +
          'one token per byte)',
        wholeNumber(300, 131_072),
      )
      .option(
        '--texts <path>',
        'text for --vocabulary: a file or folder per language (repeatable), or one folder with a ' +
          'subfolder per language',
        collect,
      )
      .optionsGroup('Model from a file (with --model):')
      .option(
        '--classes <names>',
        'class names in the order of their indices, such as benign,malignant',
        classNames,
      )
      .option(
        '--class-weights <weights>',
        'weights of classes in the cross-entropy, by name or else by index, such as sick=9 (default: 1 each)',
        parseClassWeights,
      )
      .addOption(
        new Option(
          '--thinking <mode>',
          'whether a reasoning model thinks before it answers (default: as in its chat template)',
        ).choices(['on', 'off']),
      )
      .addOption(
        new Option(
          '--frozen-bits <count>',
          'quantization of the frozen matrices in bits per weight, on disk and in memory (default: 8; 4 for ' +
            'a GGUF file of at most 4 bits; 32 for ONNX)',
        ).choices(['4', '8', '16', '32']),
      ),
  );

const withSteps = (command: Command): Command =>
  command
    .optionsGroup('Local training (inner steps):')
    .option(
      '--steps <count>',
      'inner (local) optimizer steps per peer and round',
      wholeNumber(1, 100_000),
      runDefaults.steps,
    )
    .option(
      '--overlap <count>',
      'maximum inner steps while a contribution awaits certification',
      wholeNumber(0, 100_000),
      runDefaults.overlapSteps,
    )
    .option('--batch <count>', 'samples per micro-batch', wholeNumber(1, 65_536), runDefaults.batch)
    .option(
      '--context <tokens>',
      'context length: tokens per text sample',
      wholeNumber(2, 65_536),
      contextDefault,
    )
    .option(
      '--accumulate <count>',
      'gradient accumulation: micro-batches per inner step',
      wholeNumber(1, 1_024),
      runDefaults.inner.accumulate,
    )
    .addOption(
      new Option('--optimizer <name>', 'inner optimizer; sgd has Nesterov momentum, muon applies to matrices')
        .choices(Object.keys(optimizers))
        .default(settingDefaults.optimizer),
    )
    .option(
      '--learning-rate <value>',
      'peak learning rate',
      decimalNumber(1e-9, 10),
      runDefaults.inner.learningRate,
    )
    .option(
      '--weight-decay <value>',
      'decoupled weight decay',
      decimalNumber(0, 10),
      runDefaults.inner.weightDecay,
    )
    .option(
      '--clip <norm>',
      'gradient clipping: maximum norm per step',
      decimalNumber(1e-9, 1e9),
      runDefaults.inner.clipNorm,
    )
    .addOption(
      new Option('--schedule <name>', 'learning-rate schedule after the warmup; wsd is warmup-stable-decay')
        .choices(['constant', 'cosine', 'wsd'])
        .default(settingDefaults.schedule),
    )
    .option(
      '--decay-rounds <count>',
      'length of the final decay of --schedule wsd (default: a fifth of --rounds)',
      wholeNumber(1, 2 ** 31),
    );

/** How much of a round's work is sent, and how long others wait for it. */
const withRounds = (command: Command): Command =>
  command
    .optionsGroup('Compression and aggregation:')
    .option(
      '--k <count>',
      'top-k sparsification: values sent per chunk of 4,096',
      wholeNumber(1, 1_024),
      runDefaults.k,
    )
    .option(
      '--k-min <count>',
      `smallest k for a peer with a slow uplink, at most --k (default: ${runDefaults.kMin})`,
      wholeNumber(1, 1_024),
    )
    .addOption(
      new Option('--bits <count>', 'quantization: bits per sent value')
        .choices(['1', '2', '4', '8'])
        .default(`${runDefaults.bits}`),
    )
    .addOption(
      new Option('--aggregation <rule>', "rule that combines the peers' deltas")
        .choices(aggregationRules)
        .default(runDefaults.aggregation),
    )
    .option(
      '--fragments <count>',
      'split the model into this many fragments and send one per round: lower peak bandwidth, slower ' +
        'convergence (default: 1)',
      wholeNumber(1, 1_024),
    )
    .option(
      '--shift <gain>',
      'client-drift correction, gain per round; 0.005 lowers the loss and uses more memory (default: off)',
      decimalNumber(1e-6, 0.25),
    )
    .option(
      '--grace <seconds>',
      'how long a round waits for a straggler: a member that contributed recently; longer by default for a large model',
      decimalNumber(0, 86_400),
      runDefaults.graceMs / second,
    )
    .option(
      '--view-timeout <seconds>',
      "how long members wait at most for a round's proposer; longer by default for a large model",
      decimalNumber(0.05, 86_400),
      runDefaults.viewTimeoutMs / second,
    );

/** All options of `murmur init`. */
export const withInitOptions = (command: Command): Command =>
  withEvaluationOptions(
    withPublicOptions(
      withStrangersOptions(withMembership(withRounds(withSteps(withModel(withCommon(command)))))),
    ),
  );
