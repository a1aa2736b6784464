import type { DeviceWish } from '@murmuration/engine';
import { type Guarantee, PrivacyError, parseGuarantee } from '@murmuration/privacy';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { defaultStore } from '../default-store.ts';
import { type LimitOptions, limitReaders } from '../words/limits-from-words.ts';
import { programFromWords } from '../words/program-from-words.ts';
import { type Listening, parseListening } from './listening.ts';

/** As the engine names them, which is loaded only when it is needed. */
const devices = ['auto', 'cpu', 'cuda', 'webgpu', 'dml', 'coreml'] as const satisfies readonly DeviceWish[];

/** For commander: a whole number in [min, max]; its error names what was expected. */
export const wholeNumber =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !Number.isSafeInteger(value) || value < min || value > max)
      throw new InvalidArgumentError(
        `expected a whole number from ${min} to ${max}, got ${JSON.stringify(text)}`,
      );
    return value;
  };

/** The same for any number in [min, max]. */
export const decimalNumber =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !(value >= min && value <= max))
      throw new InvalidArgumentError(`expected a number from ${min} to ${max}, got ${JSON.stringify(text)}`);
    return value;
  };

/** The same for text that is not empty. */
export const shortText =
  (lengthMax: number) =>
  (text: string): string => {
    const length = text.trim() === '' ? 0 : text.length;
    if (length === 0 || length > lengthMax)
      throw new InvalidArgumentError(`expected 1 to ${lengthMax} characters, got ${length}`);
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
      `expected a port up to 65535, or an address such as /ip4/127.0.0.1/tcp/4150, got ${JSON.stringify(value)}`,
    );
  return collect(value, earlier);
};

/** The same for addresses at which others reach a peer: without a port they lead nowhere. */
export const collectAddresses = (value: string, earlier: readonly string[] | undefined): string[] => {
  if (!/^\/.+\/tcp\/[1-9]/.test(value))
    throw new InvalidArgumentError(
      `expected an address with its port, such as /ip4/203.0.113.7/tcp/4150, got ${JSON.stringify(value)}`,
    );
  return collect(value, earlier);
};

/** For commander: a guarantee of differential privacy, such as `epsilon=8,delta=1e-6,unit=document`. */
export function guaranteeOf(text: string): Guarantee {
  try {
    return parseGuarantee(text);
  } catch (error) {
    if (error instanceof PrivacyError) throw new InvalidArgumentError(error.message);
    throw error;
  }
}

function spentEpsilon(text: string): number {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new InvalidArgumentError(`expected a number such as 0 or 3.25, got ${JSON.stringify(text)}`);
}

/** What the owner allows a peer; `join`, `start` and `limits` have these. All of it is remembered. */
export const withLimitOptions = (command: Command): Command =>
  command
    .option(
      '--memory <size>',
      'what the peer may take of the memory, such as 2GB; none lifts a limit, here and below',
      limitReaders.memory,
    )
    .option('--disk <size>', 'what its folder may take of the disk, such as 20GB', limitReaders.disk)
    .option('--up <rate>', 'what it may send, such as 1MB/s or 8Mbit/s', limitReaders.up)
    .option('--down <rate>', 'what it may receive, such as 5MB/s', limitReaders.down)
    .option(
      '--hours <from-to>',
      'when it may train, such as 20-7; it votes and serves all day',
      limitReaders.hours,
    )
    .option('--when-idle', 'train only while other programs have next to nothing to do (on Linux)')
    .option('--no-when-idle', 'train beside them, at a lower priority (the default)')
    .option('--on-battery', 'train also while a laptop runs on its battery')
    .option('--no-on-battery', 'rest then (the default)');

export const withStore = (command: Command): Command =>
  command.option(
    '-s, --store <folder>',
    'folder of this peer: its key, ledger, blobs, snapshots',
    defaultStore,
  );

export const withJson = (command: Command): Command =>
  command.option('--json', 'print JSON for scripts: one object per line', false);

/** Of every command that reads texts. */
export const fieldOption = (): Option =>
  new Option(
    '--field <name>',
    'the column or field with the text, in tables and JSON (default: found by its name and content)',
  );

export const speakerOption = (): Option =>
  new Option(
    '--speaker <name>',
    'whose replies are learned from exports of Telegram, WhatsApp, Discord and Slack (default: the owner of the ' +
      'export, or else whoever wrote most)',
  );

export const badRowsOption = (): Option =>
  new Option(
    '--bad-rows <percent>',
    'so many rows of tables, JSON lines, arrays or pictures may be left out as broken (default: 1)',
  ).argParser(decimalNumber(0, 100));

/** Options of a running peer, shared by `join` and `start`. */
export const withPeerOptions = (command: Command): Command =>
  withLimitOptions(withJson(withStore(command)))
    .option(
      '-d, --data <path>',
      'text file or folder to train on, or a folder of pictures or arrays; may be repeated; it never leaves this machine',
      collect,
    )
    .addOption(fieldOption())
    .addOption(speakerOption())
    .option(
      '--evaluate <path>',
      'measure the common model on this, too, which you do not train on; may be repeated: one curve each (remembered)',
      collect,
    )
    .option('--no-evaluate', 'measure it on a part of your data only (the default)')
    .option(
      '--listen <port or multiaddr>',
      'TCP port to listen on, or an address; may be repeated (default: the port of the last time, at first any free one)',
      collectListening,
    )
    .option(
      '--announce <multiaddr>',
      'where others reach this peer though it does not listen there (a forwarded port, a public address); may be repeated',
      collectAddresses,
    )
    .option(
      '--allow <file>',
      'let only these peers connect: a file of peer ids, one a line, # begins a comment; read again when it changes',
    )
    .option('--no-allow', 'let anybody connect (the default; the last choice is remembered)')
    .option(
      '--privacy <guarantee>',
      'train with differential privacy (DP-SGD), such as ' +
        'epsilon=8,delta=1e-6,unit=document; none trains without (remembered)',
      (text) => (text === 'none' ? false : guaranteeOf(text)),
    )
    .option(
      '--privacy-units <count>',
      'with --privacy: about how many units the data have, a number that may be public (default: one noisy count; remembered)',
      wholeNumber(1, 2 ** 32),
    )
    .option(
      '--privacy-new-cohort',
      'with --privacy: the data are of other people than earlier data of this peer or path, and get their own budget (not remembered)',
    )
    .option(
      '--privacy-spent <epsilon>',
      'with --privacy, after a restore: the epsilon that the original peer had spent in all (not remembered)',
      spentEpsilon,
    )
    .option('--threads <count>', 'threads of the engine (default: half of the cores)', wholeNumber(1, 256))
    .addOption(
      new Option(
        '--device <name>',
        'where to train; auto is the best device that starts (default: auto)',
      ).choices(devices),
    )
    .option(
      '--trainer <program>',
      'have a program beside the peer train: torch (PyTorch) with its options, or any other (remembered)',
      programFromWords,
    )
    .option('--no-trainer', 'train in the peer itself (the default; the last choice is remembered)')
    .option(
      '--launch <command>',
      "what starts the trainer, such as 'torchrun --nproc-per-node 8' (default: python3)",
      programFromWords,
    )
    .option(
      '--niceness <value>',
      'how far the engine gives way to other programs, 0 to 19',
      wholeNumber(0, 19),
    )
    .addOption(badRowsOption())
    .option(
      '--checkpoint-activations',
      'compute activations again in the backward pass: less memory, about a tenth slower',
      false,
    )
    .option('--archive', 'keep every delta, so that the ledger can be replayed from the first round')
    .option('--no-archive', 'let old deltas go (the default; the last choice is remembered)')
    .option('--observer', 'follow the run without training')
    .option('--no-observer', 'train again (the default; the last choice is remembered)')
    .option('--mdns', 'look for peers on the local network (the default; the last choice is remembered)')
    .option('--no-mdns', 'do not look for them')
    .addOption(
      new Option('--dht-client', 'only ask the DHT, as a peer that others cannot reach').implies({
        dht: 'client',
      }),
    )
    .addOption(
      new Option('--dht-server', 'answer in it, too').implies({
        dht: 'server',
      }),
    )
    .addOption(
      new Option(
        '--dht-auto',
        'answer in it if others can reach this peer (the default; the last choice is remembered)',
      ).implies({ dht: 'auto' }),
    )
    .addOption(
      new Option(
        '--page <address>',
        'port, or address with port, of the page that shows the run (default: 127.0.0.1:7645)',
      ).argParser(parseListening),
    )
    .option('--no-page', 'show no page (the default with --json)')
    .option('--until-end', 'stop soon after the last round (the default without a terminal)')
    .option('--no-until-end', 'serve the model to those who come later (the default in a terminal)')
    .addOption(new Option('--while-stdin-open', 'stop when standard input ends').default(false).hideHelp());

export interface PeerOptions extends LimitOptions {
  readonly store: string;
  /** `false`: none; absent: at the usual address. */
  readonly page?: Listening | false;
  readonly json: boolean;
  readonly data?: string[];
  readonly field?: string;
  readonly speaker?: string;
  /** `false`: none; absent: those of the last time. */
  readonly evaluate?: string[] | false;
  readonly listen?: string[];
  /** `false`: anybody; absent: the choice of the last time. */
  readonly allow?: string | false;
  /** `false`: none; absent: the promise of the last time. */
  readonly privacy?: Guarantee | false;
  readonly privacyUnits?: number;
  readonly privacyNewCohort?: boolean;
  readonly privacySpent?: number;
  readonly threads?: number;
  readonly device?: DeviceWish;
  /** `false`: none; absent, as `launch`: that of the last time. */
  readonly trainer?: string[] | false;
  readonly launch?: string[];
  readonly checkpointActivations: boolean;
  readonly niceness?: number;
  readonly badRows?: number;
  readonly archive?: boolean;
  readonly announce?: string[];
  /** Absent, as the next two: the choice of the last time. */
  readonly observer?: boolean;
  readonly mdns?: boolean;
  readonly dht?: 'auto' | 'client' | 'server';
  /** Absent: what `endsWithRun` says. */
  readonly untilEnd?: boolean;
  /** Only `start` has it. `false`: however long it brings nothing; absent: the choice of the last time. */
  readonly patience?: number | false;
  readonly whileStdinOpen: boolean;
}

/** Lets a command take the best round so far. */
export const withBest = (command: Command): Command =>
  command.option(
    '--best',
    'the model after the round that was best on held-out data (see `murmur best`), not the newest',
    false,
  );
