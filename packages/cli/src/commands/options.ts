import {
  type ClassMap,
  type ComputeSettings,
  type DataSettings,
  dataSettingsOf,
  type FileSettings,
  foldName,
  nicknameLengthMax,
  noPattern,
  problemOfNickname,
  type TextSettings,
} from '@murmuration/base';
import { type Guarantee, PrivacyError, parseGuarantee } from '@murmuration/privacy';
import { type Overrides, parseOverride } from '@murmuration/recipe';
import { amountOfBytes, type LimitOptions, limitReaders } from '@murmuration/run';
import type { DeviceWish } from '@murmuration/training';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { defaultStore } from '../default-store.ts';
import { restoringCommas } from '../words/comma-lists.ts';
import { programFromWords } from '../words/program-from-words.ts';
import { type Listening, parseListening } from './listening.ts';
import { warnOfMissedBest } from './missed-best.ts';

/** As the engine names them, which is loaded only when it is needed. */
const devices = ['auto', 'cpu', 'cuda', 'webgpu', 'dml', 'coreml'] as const satisfies readonly DeviceWish[];

/** Linux's `PATH_MAX`. */
const pathLengthMax = 4_096;

/** Commander names the option and its value only in an error of its own class. */
export const argument =
  <Value>(read: (text: string) => Value) =>
  (text: string): Value => {
    try {
      return read(text);
    } catch (error) {
      throw new InvalidArgumentError((error as Error).message);
    }
  };

/** For commander: a whole number in [min, max]; its error names what was expected. */
export const wholeNumber =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !Number.isSafeInteger(value) || value < min || value > max)
      throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`);
    return value;
  };

/** The same for any number in [min, max]. */
export const decimalNumber =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !(value >= min && value <= max))
      throw new InvalidArgumentError(`Expected a number from ${min} to ${max}.`);
    return value;
  };

/** The same for text that is not empty. */
export const shortText =
  (lengthMax: number) =>
  (text: string): string => {
    const length = text.trim() === '' ? 0 : text.length;
    if (length === 0 || length > lengthMax)
      throw new InvalidArgumentError(`Expected 1 to ${lengthMax} characters, got ${length}.`);
    return text;
  };

/** Collects an option that may be given several times. */
export const collect = (value: string, earlier: readonly string[] | false | undefined): string[] => [
  ...(earlier || []),
  value,
];

/** The same for `--listen`: ports and multiaddrs. */
export const collectListening = (value: string, earlier: readonly string[] | undefined): string[] => {
  if (!value.startsWith('/') && !(/^\d{1,5}$/.test(value) && Number(value) <= 65_535))
    throw new InvalidArgumentError(
      'Expected a port up to 65535, or a multiaddr such as /ip4/127.0.0.1/tcp/4150',
    );
  return collect(value, earlier);
};

/** The same for addresses at which others reach a peer: without a port they lead nowhere. */
export const collectAddresses = (value: string, earlier: readonly string[] | undefined): string[] => {
  if (!/^\/.+\/tcp\/[1-9]/.test(value))
    throw new InvalidArgumentError('Expected a multiaddr with a TCP port, such as /ip4/203.0.113.7/tcp/4150');
  return collect(value, earlier);
};

/** For commander: a guarantee of differential privacy, such as `epsilon=8,delta=1e-6,unit=document`. */
export function guaranteeOf(text: string): Guarantee {
  try {
    return restoringCommas(parseGuarantee, / +(?=\w+=)/g)(text);
  } catch (error) {
    if (error instanceof PrivacyError) throw new InvalidArgumentError(error.message);
    throw error;
  }
}

export function nicknameOf(text: string): string {
  const problem = problemOfNickname(text);
  if (problem) throw new InvalidArgumentError(problem);
  return text;
}

function spentEpsilon(text: string): number {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a number such as 0 or 3.25.');
}

export const diskOption = (): Option =>
  new Option('--disk <size>', 'size limit of the data directory, such as 20GB, or none').argParser(
    argument(limitReaders.disk),
  );

export const announceOption = (): Option =>
  new Option(
    '--announce <multiaddr>',
    'public address to advertise, such as a port forwarded through NAT; repeatable',
  ).argParser(collectAddresses);

/** What the owner allows a peer; `join`, `start` and `limits` have these. All of it is remembered. */
export const withLimitOptions = (command: Command): Command =>
  command
    .option('--memory <size>', 'memory limit, such as 2GB, or none', argument(limitReaders.memory))
    .addOption(diskOption())
    .option(
      '--up <rate>',
      'upload bandwidth limit, such as 1MB/s or 8Mbit/s, or none',
      argument(limitReaders.up),
    )
    .option('--down <rate>', 'download bandwidth limit, such as 5MB/s, or none', argument(limitReaders.down))
    .option(
      '--hours <from-to>',
      'train only in these hours of local time, such as 20-7, or none; the peer votes and serves all day',
      argument(limitReaders.hours),
    )
    .option('--when-idle', 'train only while the machine is otherwise idle')
    .option('--no-when-idle', 'train alongside other programs, at a lower priority (default)')
    .option('--on-battery', 'train on battery power, too')
    .option('--no-on-battery', 'pause training on battery power (default)');

export const withStore = (command: Command): Command =>
  command.option(
    '-s, --store <directory>',
    "the peer's data directory, with its key, ledger and checkpoints",
    defaultStore,
  );

export const withJson = (command: Command): Command =>
  command.option('--json', 'print JSON, one object per line', false);

/** What `withStore` and `withJson` parse. */
export interface StoreOptions {
  readonly store: string;
  readonly json: boolean;
}

function parseLanguages(text: string): Record<string, string> {
  const columns = text.split(',').map((each) => each.split('=').map((word) => word.trim()));
  if (columns.length < 2 || columns.some((words) => words.length !== 2 || words.includes('')))
    throw new InvalidArgumentError('Expected at least two columns, such as source=English,target=Kichwa.');
  return Object.fromEntries(columns);
}

/** A flag is its setting's key in kebab case, so commander's options contain the settings. */
const textOptions = (): Record<keyof TextSettings, Option> => ({
  field: new Option(
    '--field <name>',
    'column or JSON field that contains the text (default: detected by name and content)',
  ),
  promptField: new Option(
    '--prompt-field <name>',
    'column or JSON field that contains the prompt; needs --answer-field',
  ),
  answerField: new Option(
    '--answer-field <name>',
    'column or JSON field that contains the answer to learn; needs --prompt-field',
  ),
  speaker: new Option(
    '--speaker <name>',
    'whose replies to train on in Telegram, WhatsApp, Discord and Slack exports (default: the owner ' +
      'of the export; one that shows no owner is skipped)',
  ),
  languages: new Option(
    '--languages <columns>',
    'columns of translations and their languages, such as source=English,target=Kichwa (default: detected by name)',
  ).argParser(parseLanguages),
  sentMail: new Option('--sent-mail', 'of mailboxes, train only on the mail that you sent (default)'),
  contactDetails: new Option(
    '--contact-details',
    'train on phone numbers, email and street addresses and door codes, too',
  ),
});

function collectPattern(text: string, earlier: readonly string[] | undefined): string[] {
  if (text.startsWith('!')) throw new InvalidArgumentError('Expected a glob pattern without a leading "!".');
  return collect(shortText(pathLengthMax)(text), earlier);
}

const fileOptions = (): Record<keyof FileSettings, Option> => ({
  exclude: new Option(
    '--exclude <glob>',
    `leave out these text files or folders, such as drafts or '*.eml'; repeatable; adds to the saved patterns, and ${noPattern} removes them`,
  ).argParser(collectPattern),
  include: new Option(
    '--include <glob>',
    'read these text files unfiltered, with their credentials and hidden text, even if ignored, marked private or ' +
      `not prose; repeatable; ${noPattern} removes the saved patterns`,
  ).argParser(collectPattern),
});

function collectClassMap(text: string, earlier: ClassMap | false | undefined): ClassMap {
  const [, label, name] = /^(.+)=(.+)$/s.exec(text) ?? [];
  if (!label || !name) throw new InvalidArgumentError('Expected LABEL=CLASS, such as normal=benign.');
  const [, other = name] =
    Object.entries(earlier || {}).find(([one]) => foldName(one) === foldName(label)) ?? [];
  if (foldName(other) !== foldName(name))
    throw new InvalidArgumentError(
      `The label is already mapped to ${JSON.stringify(other)}. Map each label once.`,
    );
  return { ...earlier, [label]: name };
}

const classMapOption = (): Option =>
  new Option(
    '--map-class <label=class>',
    "treat a label in this peer's data as a class of the run, such as normal=benign; repeatable",
  ).argParser(collectClassMap);

export const confirmScaleOption = (): Option =>
  new Option(
    '--confirm-scale <column>',
    "accept a table's column whose values are far from what the schema expects; repeatable",
  ).argParser(collect);

const noClassMapOption = (): Option => new Option('--no-map-class', 'do not use the saved --map-class');

const dataOptions = (): Record<keyof DataSettings, Option> => ({
  ...textOptions(),
  ...fileOptions(),
  badRowsMax: new Option(
    '--bad-rows <percent>',
    'maximum percentage of invalid rows to skip in tables, JSON Lines, arrays or images (default: 1)',
  ).argParser(decimalNumber(0, 100)),
  confirmScale: confirmScaleOption(),
  classMap: classMapOption(),
  memorize: new Option(
    '--memorize',
    'fine-tuning: learn the facts of a small data set; everybody with the model can read its sentences',
  ),
});

const withAll = (command: Command, options: Record<string, Option>): Command =>
  Object.values(options).reduce((all, option) => all.addOption(option), command);

/** Commander would take the later of the two. */
function withOneChoice(command: Command): Command {
  const given = new Set<string>();
  for (const flag of ['memorize', 'no-memorize'])
    command.on(`option:${flag}`, () => {
      if (given.add(flag).size > 1)
        command.error("error: option '--memorize' cannot be used with option '--no-memorize'", {
          code: 'commander.conflictingOption',
        });
    });
  return command;
}

export const withTextOptions = (command: Command): Command => withAll(command, textOptions());
export const withFileOptions = (command: Command): Command => withAll(command, fileOptions());
export const withDataOptions = (command: Command): Command =>
  withAll(withOneChoice(command), dataOptions())
    .option(
      '--no-memorize',
      'fine-tuning: learn language, style and skill, without training the model to recite the data',
    )
    .option('--no-sent-mail', 'train on the mail that you received, too')
    .addOption(noClassMapOption());
export const withClassMapOptions = (command: Command): Command =>
  command.addOption(classMapOption()).addOption(noClassMapOption());

/** What `withDataOptions` parses: two flags are named otherwise than their settings. */
export type DataOptions = Omit<DataSettings, 'badRowsMax' | 'classMap'> & {
  readonly badRows?: number;
  readonly mapClass?: ClassMap | false;
};

/** An empty map replaces a saved one. */
export const dataSettingsIn = ({ badRows, mapClass, ...options }: DataOptions): DataSettings =>
  dataSettingsOf({
    ...options,
    badRowsMax: badRows && badRows / 100,
    classMap: mapClass === false ? {} : mapClass,
  });

/** The options that most peers need. Help lists them first. */
export const withCommonPeerOptions = (command: Command): Command =>
  withJson(
    withStore(
      command.option(
        '-d, --data <path>',
        'training data: text or tables (files or folders), or a folder of images or NumPy arrays; repeatable; the ' +
          'files are not uploaded, but everybody with the model may be able to read their content from it',
        collect,
      ),
    )
      .option(
        '--privacy <guarantee>',
        'train with differential privacy (DP-SGD), such as epsilon=8,delta=1e-6,unit=document; none turns ' +
          'it off',
        (text) => (text === 'none' ? false : guaranteeOf(text)),
      )
      .addOption(
        new Option(
          '--device <name>',
          'device to train on: CPU or GPU (default: auto, the best one that works)',
        ).choices(devices),
      )
      .option(
        '--threads <count>',
        'CPU threads for training (default: half of the cores)',
        wholeNumber(1, 256),
      )
      .option(
        '--listen <address>',
        'TCP port or multiaddr to listen on; repeatable (default: the previous port, at first any free one)',
        collectListening,
      ),
  );

const withDataAndPrivacyOptions = (command: Command): Command =>
  withDataOptions(command.optionsGroup('Data and evaluation:'))
    .option('--no-field', 'remove the saved --field, --prompt-field, --answer-field and --languages')
    .option('--no-speaker', 'remove the saved --speaker')
    .option('--no-contact-details', 'remove the saved --contact-details')
    .option(
      '--confirm-data',
      'train on the files as they are, although an excluded one may have been renamed',
    )
    .option(
      '--evaluate <path>',
      'also evaluate the shared model on this data, which must not be training data; repeatable, with ' +
        'one curve each',
      collect,
    )
    .option('--no-evaluate', 'evaluate on the validation split only (default)')
    .option(
      '--sites <file>',
      'secure aggregation of gradients, statistics and final metrics: the peer ' +
        'ids of all 3 to 20 sites, one per line',
    )
    .option(
      '--plan <file>',
      'with --sites, the analysis plan of a table, in TOML; each site approves it by passing it',
    )
    .optionsGroup('Differential privacy (with --privacy):')
    .option(
      '--privacy-units <count>',
      'approximate number of privacy units in the data; treated as public (default: counted once, with ' +
        'noise)',
      wholeNumber(1, 2 ** 32),
    )
    .option(
      '--privacy-new-cohort',
      'give the data its own privacy budget, because it is about other people than the earlier data of ' +
        'this peer or path; with --sites, allow data that another run has summed',
    )
    .option(
      '--privacy-spent <epsilon>',
      'after a restore: the total epsilon that the original peer had spent',
      spentEpsilon,
    );

export const addOverride = (text: string, before?: Overrides): Overrides => ({
  ...before,
  ...argument(parseOverride)(text),
});

const withEngineOptions = (command: Command): Command =>
  command
    .optionsGroup('Training:')
    .option(
      '--set <key=value>',
      'change one value of the training recipe, such as tags.share=off; `murmur train --dry-run --json` lists the keys; repeatable',
      addOverride,
    )
    .option('--checkpoint-activations', 'activation checkpointing: less memory, slower steps', false)
    .option(
      '--trainer <program>',
      'train with an external trainer: torch (PyTorch) with its options, attach:FOLDER for your own training job, or your own program (see ' +
        '`murmur trainer --help`)',
      programFromWords,
    )
    .option('--no-trainer', 'train with the built-in engine (default)')
    .option(
      '--launch <command>',
      "command that launches the trainer, such as 'torchrun --nproc-per-node 8' (default: python3)",
      programFromWords,
    )
    .option(
      '--niceness <value>',
      'nice value of the training process, from 0 to 19 (default: 10)',
      wholeNumber(0, 19),
    )
    .option(
      '--daily-writes <size>',
      'how much the peer writes per day for checkpoints and other copies of the model, or none (default: 50GB)',
      (text: string) => argument(amountOfBytes(1e6, '50GB'))(text) || Number.MAX_SAFE_INTEGER,
    )
    .option('--observer', 'follow the run without training')
    .option('--no-observer', 'train (default)');

const withNetworkOptions = (command: Command): Command =>
  command
    .optionsGroup('Network:')
    .option(
      '--always-on',
      'this machine stays online: in a run of `murmur train` such peers hold the votes, so that the others can come and go (default: only a founder with --observer, without --min-peers)',
    )
    .option('--no-always-on', 'this machine may go offline')
    .option(
      '--pool <places>',
      'as a member of a public run, host this many volunteers; 0 stops hosting; with `murmur train`, makes a new run public',
      wholeNumber(0, 1_024),
    )
    .option(
      '--nickname <name>',
      `name that all peers of the run see beside this peer's id, up to ${nicknameLengthMax} characters`,
      nicknameOf,
    )
    .option('--no-nickname', 'remove the nickname (default: none)')
    .addOption(announceOption())
    .option(
      '--tls-cert <file>',
      'PEM certificate and chain for --listen /ip4/0.0.0.0/tcp/443/tls/ws; reloaded when it changes',
    )
    .option(
      '--tls-key <file>',
      'PEM private key for --tls-cert (default: in that file, or NAME.key or privkey.pem beside it)',
    )
    .option(
      '--allow <file>',
      'allowlist of the peers that may connect: one peer id per line, # starts a comment; reloaded when ' +
        'it changes',
    )
    .option('--no-allow', 'let any peer connect (default)')
    .option('--mdns', 'discover peers on the local network with mDNS, and map the port with UPnP (default)')
    .option('--no-mdns', 'disable mDNS and UPnP, and rendezvous unless --rendezvous is given')
    .option(
      '--rendezvous',
      'find peers behind NAT through HyperDHT, whose nodes see your IP address (default for language and speech models of `murmur train` and their links)',
    )
    .option('--no-rendezvous', 'contact no DHT node outside the run, and forget the two options below')
    .option(
      '--rendezvous-node <host:port>',
      'bootstrap node in place of the public ones; links carry it; repeatable',
      collect,
    )
    .option(
      '--rendezvous-serve <host:port>',
      'be a bootstrap node at this public address, on four UDP ports from this one',
    )
    .addOption(
      new Option('--dht-client', 'only query the DHT, for a peer that is not reachable').implies({
        dht: 'client',
      }),
    )
    .addOption(new Option('--dht-server', 'also answer DHT queries').implies({ dht: 'server' }))
    .addOption(
      new Option('--dht-auto', 'answer DHT queries if this peer is reachable (default)').implies({
        dht: 'auto',
      }),
    );

/** All options of a running peer but the common ones, under headings. */
export const withAdvancedPeerOptions = (command: Command): Command =>
  withLimitOptions(
    withNetworkOptions(withEngineOptions(withDataAndPrivacyOptions(command))).optionsGroup(
      'Resource limits:',
    ),
  )
    .optionsGroup('Dashboard and storage:')
    .addOption(
      new Option(
        '--page <address>',
        'port or host:port of the dashboard (default: 127.0.0.1:7645)',
      ).argParser(parseListening),
    )
    .option('--no-page', 'disable the dashboard (default with --json)')
    .option(
      '--tensorboard <directory>',
      'write losses, evaluation results, speed and traffic there for TensorBoard',
      shortText(pathLengthMax),
    )
    .option(
      '--archive',
      'keep every delta, ledger entry and metric, so that the run can be recomputed from the first round',
    )
    .option('--no-archive', 'prune old deltas (default)')
    .addOption(
      new Option(
        '--retention <kind>',
        'full keeps every ledger entry and metric; bounded prunes old ones, as a new data directory does',
      ).choices(['full', 'bounded']),
    )
    .optionsGroup('End of the run:')
    .option('--until-end', 'exit soon after the last round (default without a terminal, and with --json)')
    .option('--no-until-end', 'keep serving the model to late peers (default in a terminal)')
    .addOption(new Option('--while-stdin-open', 'exit when standard input closes').default(false).hideHelp());

/** Options of a running peer, shared by `join` and `start`. */
export const withPeerOptions = (command: Command): Command =>
  withAdvancedPeerOptions(withCommonPeerOptions(command));

/** For the help of the commands that run a peer. */
export const savedOptionsNote = `The peer's options are saved in the data directory and apply to later starts,
except for --json, --[no-]page, --[no-]until-end, --checkpoint-activations,
--tensorboard, --confirm-data, --privacy-new-cohort and --privacy-spent.`;

export interface PeerOptions extends StoreOptions, LimitOptions, DataOptions, ComputeSettings {
  /** `false`: none; absent: at the usual address. */
  readonly page?: Listening | false;
  readonly tensorboard?: string;
  readonly set?: Overrides;
  /** `false`: none; absent: that of the last time. */
  readonly nickname?: string | false;
  readonly data?: string[];
  /** `false`: none; absent: those of the last time. */
  readonly evaluate?: string[] | false;
  readonly listen?: string[];
  /** `false`: anybody; absent: the choice of the last time. */
  readonly allow?: string | false;
  /** `false`: none; absent: the promise of the last time. */
  readonly privacy?: Guarantee | false;
  readonly sites?: string;
  readonly plan?: string;
  readonly privacyUnits?: number;
  readonly confirmData?: boolean;
  readonly privacyNewCohort?: boolean;
  readonly privacySpent?: number;
  readonly fork?: boolean;
  readonly discardUnsent?: boolean;
  /** `false`: none; absent, as `launch`: that of the last time. */
  readonly trainer?: string[] | false;
  readonly launch?: string[];
  readonly archive?: boolean;
  readonly retention?: 'full' | 'bounded';
  readonly announce?: string[];
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  /** Absent, as the next two: the choice of the last time. */
  readonly observer?: boolean;
  readonly alwaysOn?: boolean;
  readonly pool?: number;
  readonly mdns?: boolean;
  readonly rendezvous?: boolean;
  readonly rendezvousNode?: string[];
  readonly rendezvousServe?: string;
  readonly dht?: 'auto' | 'client' | 'server';
  /** Absent: what `endsWithRun` says. */
  readonly untilEnd?: boolean;
  /** Only `start` has it. `false`: however long it brings nothing; absent: the choice of the last time. */
  readonly patience?: number | false;
  readonly whileStdinOpen: boolean;
}

/** Lets a command take the best round so far, or any other. */
export const withBest = (command: Command): Command =>
  command
    .hook('preAction', warnOfMissedBest)
    .option('--best', "use the round with this peer's lowest validation loss (see `murmur best`)", false)
    .addOption(
      new Option('--round <number>', 'use the model after this round; 0 is the initial model')
        .argParser(wholeNumber(0, Number.MAX_SAFE_INTEGER))
        .conflicts(['best', 'release', 'model', 'part', 'allSites']),
    );

/** For the commands that use a model. */
export const partOption = (otherwise: string): Option =>
  new Option(
    '--part <name>',
    `of a model with parts: the part to use, or trunk for none (default: ${otherwise})`,
  ).conflicts(['model', 'best', 'release']);
