/** What `murmur init` can be told. */
import { aggregationRules, type RunConfigInput, runDefaults, second } from '@murmuration/base';
import { contextDefault } from '@murmuration/run';
import { type Command, Option } from 'commander';
import type { ModelOptions } from './choose-model.ts';
import { type EvaluationOptions, withEvaluationOptions } from './evaluation-options.ts';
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
import { type StrangersOptions, withStrangersOptions } from './strangers-options.ts';
import { withTrainingOptions } from './training-options.ts';

export interface InitOptions
  extends Omit<ModelOptions, 'isGiven' | 'frozenBits'>,
    StrangersOptions,
    EvaluationOptions {
  readonly frozenBits?: keyof typeof frozenBitsOf;
  readonly store: string;
  readonly json: boolean;
  readonly name: string;
  readonly founder?: string[];
  readonly spare?: string[];
  readonly address?: string[];
  readonly closed: boolean;
  readonly askPrivacy?: NonNullable<RunConfigInput['privacy']>;
  readonly rounds: number;
  readonly steps: number;
  readonly overlap: number;
  readonly batch: number;
  readonly optimizer: keyof typeof optimizers;
  readonly learningRate: number;
  readonly weightDecay: number;
  readonly clip: number;
  readonly schedule: 'constant' | 'cosine' | 'wsd';
  readonly decayRounds?: number;
  readonly accumulate: number;
  readonly k: number;
  readonly kMin?: number;
  readonly bits: keyof typeof bitsOf;
  readonly fragments?: number;
  readonly shift?: number;
  readonly grace: number;
  readonly viewTimeout: number;
  readonly earnedAfter?: number;
  readonly silentAfter?: number;
  readonly stall?: number;
  readonly voters: number;
}

const { earnedAfter, silentAfter, stallMs, votersMax } = runDefaults.membership;

/** The words of --bits. */
export const bitsOf = { '1': 1, '2': 2, '4': 4, '8': 8 } as const;

/** The words of --frozen-bits. */
export const frozenBitsOf = { '32': 32, '16': 16, '8': 8, '4': 4 } as const;

export type InnerSettings = RunConfigInput['inner'];

/** What each optimizer gets besides the learning rate; Muon's numbers are those of Jordan et al. (2024). */
export const optimizers = {
  adamw: runDefaults.inner.optimizer,
  sgd: { kind: 'sgd', momentum: 0.9, nesterov: true },
  muon: {
    kind: 'muon',
    momentum: 0.95,
    nesterov: true,
    iterations: 5,
    rateOfVectors: 0.1,
    beta1: 0.9,
    beta2: 0.99,
    epsilon: 1e-8,
  },
} as const satisfies Readonly<Record<string, InnerSettings['optimizer']>>;

/** A unit that nobody names is any. */
function askedPrivacy(text: string): NonNullable<RunConfigInput['privacy']> {
  if (text === 'optional') return { asked: null };
  const { unit, ...asked } = guaranteeOf(text);
  return { asked: /(^|,)\s*unit\s*=/.test(text) ? { ...asked, unit } : asked };
}

/** What people see of the run, and who founds it. */
const withRun = (command: Command): Command =>
  withJson(withStore(command.optionsGroup('Run:')))
    .option('--name <text>', 'what people call the run', shortText(64), 'common model')
    .option('--founder <peer id>', 'another founder (see `murmur id`); may be repeated', collect)
    .option(
      '--spare <file>',
      'a key for a drawer, by which one of two founders goes on without the other: its file, which is made if there is ' +
        'none, or its id (see `murmur id --spare`); may be repeated',
      collect,
    )
    .option(
      '--address <multiaddr>',
      'where this peer will be reached, for the link; may be repeated',
      collectAddresses,
    )
    .option('--closed', 'only those can connect who have a link of the run: it carries a secret', false)
    .option(
      '--ask-privacy <guarantee>',
      'take work only from peers that promise as much by their --privacy, such as epsilon=8,delta=1e-6 or with ' +
        'unit=patient; optional takes all, and each says what it promises',
      askedPrivacy,
    )
    .addOption(
      new Option('--quorum <mode>', 'crash: members may fail (a majority decides); byzantine: some may lie')
        .choices(['crash', 'byzantine'])
        .default('crash'),
    )
    .option('--rounds <count>', 'the run ends after this many rounds', wholeNumber(1, 2 ** 31), 10_000);

const withModel = (command: Command): Command =>
  withTrainingOptions(
    command
      .optionsGroup('Model, a fresh transformer:')
      .option('--width <count>', 'width of the transformer', wholeNumber(8, 16_384), 128)
      .option('--layers <count>', 'layers of the transformer', wholeNumber(1, 256), 4)
      .option('--heads <count>', 'attention heads', wholeNumber(1, 256), 4)
      .option(
        '--vocabulary <count>',
        'make so many tokens out of --texts, fair to all their languages (default: each byte is a token)',
        wholeNumber(300, 131_072),
      )
      .option(
        '--texts <path>',
        'with --vocabulary: a file or folder for each language; or one folder with a folder for each',
        collect,
      )
      .optionsGroup('Model, from a file:')
      .option(
        '--model <file>',
        'train this model (see `murmur model show`) instead: a Hugging Face name or folder, a GGUF file, or an ONNX file',
      )
      .addOption(
        new Option(
          '--frozen-bits <count>',
          'bits of each weight in the matrices that do not train, on disk and in memory (default: 8, or 4 where a GGUF ' +
            'file has no more; 32 for an ONNX file)',
        ).choices(Object.keys(frozenBitsOf)),
      ),
  );

const withSteps = (command: Command): Command =>
  command
    .optionsGroup('Inner steps:')
    .option('--steps <count>', 'inner steps of a peer per round', wholeNumber(1, 100_000), runDefaults.steps)
    .option(
      '--overlap <count>',
      'inner steps while a contribution is being certified',
      wholeNumber(0, 100_000),
      runDefaults.overlapSteps,
    )
    .option('--batch <count>', 'samples per micro-batch', wholeNumber(1, 65_536), runDefaults.batch)
    .option('--context <tokens>', 'tokens per sample of text', wholeNumber(2, 65_536), contextDefault)
    .option(
      '--accumulate <count>',
      'micro-batches per inner step',
      wholeNumber(1, 1_024),
      runDefaults.inner.accumulate,
    )
    .addOption(
      new Option('--optimizer <name>', 'adamw, sgd with momentum, or muon for matrices')
        .choices(Object.keys(optimizers))
        .default('adamw'),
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
      "largest norm of a step's gradient",
      decimalNumber(1e-9, 1e9),
      runDefaults.inner.clipNorm,
    )
    .addOption(
      new Option('--schedule <name>', 'of the learning rate, after a warm-up')
        .choices(['constant', 'cosine', 'wsd'])
        .default('cosine'),
    )
    .option(
      '--decay-rounds <count>',
      'rounds of the decay at the end of --schedule wsd (default: a fifth)',
      wholeNumber(1, 2 ** 31),
    );

/** How much of a round's work is sent, and how long others wait for it. */
const withRounds = (command: Command): Command =>
  command
    .optionsGroup('Rounds:')
    .option('--k <count>', 'values sent of every 4,096', wholeNumber(1, 1_024), runDefaults.k)
    .option(
      '--k-min <count>',
      `values that a peer with a slow uplink sends at least (default: ${runDefaults.kMin}, at most --k)`,
      wholeNumber(1, 1_024),
    )
    .addOption(
      new Option('--bits <count>', 'bits per sent value')
        .choices(Object.keys(bitsOf))
        .default(`${runDefaults.bits}`),
    )
    .addOption(
      new Option('--aggregation <rule>', "how the peers' changes become one")
        .choices(aggregationRules)
        .default(runDefaults.aggregation),
    )
    .option(
      '--fragments <count>',
      'send the model in so many parts, one per round: smaller bursts, slower learning (default: 1)',
      wholeNumber(1, 1_024),
    )
    .option(
      '--shift <gain>',
      'peers learn what they alone keep saying, so much of it per round, and leave it out: 0.005 lowers the loss and costs memory (default: none)',
      decimalNumber(1e-6, 0.25),
    )
    .option(
      '--grace <seconds>',
      'how long a round waits for a member that contributed lately',
      decimalNumber(0, 86_400),
      runDefaults.graceMs / second,
    )
    .option(
      '--view-timeout <seconds>',
      'how long the members wait for a proposer at most',
      decimalNumber(0.05, 86_400),
      runDefaults.viewTimeoutMs / second,
    )
    .option(
      '--earned-after <rounds>',
      `a guest may become a member once it is in so many certified rounds; 0: by invitation only (default: ${earnedAfter})`,
      wholeNumber(0, 1_000_000),
    )
    .option(
      '--silent-after <rounds>',
      `a member retires that was in none of so many rounds; 0: never (default: ${silentAfter})`,
      wholeNumber(0, 1_000_000),
    )
    .option(
      '--stall <seconds>',
      `the survivors may go on without a quorum when nothing was certified for so long; 0: never (default: ${stallMs / second})`,
      decimalNumber(0, 2_000_000),
    )
    .option(
      '--voters <count>',
      'with more members than this a committee of so many votes, another one after each change',
      wholeNumber(1, 128),
      votersMax,
    );

/** All options of `murmur init`. */
export const withInitOptions = (command: Command): Command =>
  withRounds(withSteps(withModel(withEvaluationOptions(withStrangersOptions(withRun(command))))));
