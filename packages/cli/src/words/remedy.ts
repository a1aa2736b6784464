/** Which option would mend an error. */

import { resolve, sep } from 'node:path';
import { type FactError, withSentence } from '@murmuration/base';
import type { Command, Option } from 'commander';
import { blamesJoinedNames, quoteLists } from './comma-lists.ts';

interface Remedy {
  /** Errors as `StoreError missing`: their classes and codes. */
  readonly errors: readonly string[];
  /** A sentence for each option that helps. The first option that the command has is used. */
  readonly helps: Readonly<Record<string, string>>;
}

const otherData = 'Pass other or more files with --data (repeatable).';

/** For errors about what nobody typed: a default, or what a peer remembers. */
const remedies: readonly Remedy[] = [
  {
    errors: ['StoreError missing', 'RunError no-store', 'PeerError no-run'],
    helps: { '--store': "Pass --store with the peer's data directory." },
  },
  {
    errors: ['StoreError other-run'],
    helps: { '--store': 'Pass --store with another data directory, which may be new.' },
  },
  {
    errors: ['StoreError disk-full', 'EngineError disk-full', 'CorpusError disk-full'],
    helps: { '--store': 'To use another disk, pass --store with a data directory on it.' },
  },
  {
    errors: ['NetworkError port-in-use'],
    helps: {
      '--peer-listen': 'Pass --peer-listen with another port, or with 0 for any free port.',
      '--listen': 'Pass --listen with another port, or with 0 for any free port.',
    },
  },
  {
    errors: ['WebError not-listening'],
    helps: { '--listen': 'Pass --listen with another port, or with 0 for any free port.' },
  },
  {
    errors: ['NetworkError bad-address'],
    helps: {
      '--announce':
        'If the address belongs to another machine, such as a NAT router, pass it with --announce.',
    },
  },
  {
    errors: ['DocumentsError no-documents'],
    helps: {
      '--label': `${otherData} To predict a column of a table, pass --label COLUMN.`,
      '--data': otherData,
    },
  },
  {
    errors: [
      ...[
        'bad-data-path',
        'too-little-text',
        'too-much-text',
        'too-little-data',
        'bad-samples',
        'no-data',
      ].map((code) => `EngineError ${code}`),
      'DocumentsError too-much-text',
      ...['no-pictures', 'too-many-pictures', 'no-labels'].map((code) => `ImagesError ${code}`),
      'CorpusError too-little-text',
    ],
    helps: { '--data': otherData },
  },
  {
    errors: ['PeerError bad-evaluation-set'],
    helps: { '--evaluate': 'Pass other files with --evaluate (repeatable), or pass --no-evaluate.' },
  },
  {
    errors: ['EngineError bad-tokenizer', 'TokenizerError no-tokenizer', 'TokenizerError bad-tokenizer'],
    helps: { '--tokenizer': "Pass --tokenizer with the model's tokenizer.json or its folder." },
  },
  {
    errors: ['VocabularyError too-little-text', 'VocabularyError bad-vocabulary-size'],
    helps: { '--vocabulary': 'Pass another size with --vocabulary, or more text with --texts.' },
  },
  {
    errors: ['EngineError bad-privacy'],
    helps: { '--privacy': 'Pass --privacy with another unit or guarantee.' },
  },
  { errors: ['EngineError device-failed'], helps: { '--device': 'Pass --device cpu, which always works.' } },
  {
    errors: ['EngineError trainer-failed'],
    helps: { '--no-trainer': 'Pass --no-trainer to train with the built-in engine.' },
  },
  {
    errors: ['EngineError too-much-memory'],
    helps: {
      '--checkpoint-activations': 'Pass --checkpoint-activations to use less memory.',
      '--batch': 'Pass a smaller --batch to use less memory.',
    },
  },
  {
    errors: ['EngineError too-many-parameters'],
    helps: {
      '--train': 'Pass --train lora to train fewer parameters.',
      '--width': 'Pass a smaller --width.',
    },
  },
  {
    errors: ['RunError no-best', 'PeerError no-best'],
    helps: { '--best': 'Omit --best to use the latest round.' },
  },
];

/** What brings a program that a trainer lacks, by what is said of it. */
const installations: readonly (readonly [RegExp, string])[] = [
  [
    /No module named '?torch\b|cannot start \S*torchrun/i,
    'Install PyTorch: python3 -m pip install torch numpy onnx transformers',
  ],
  [/cannot start \S*python3/i, 'PyTorch needs Python 3.12 or newer.'],
];

const elsewhere = 'Run the command as the owner of that path, or choose another path.';

/** For errors of the operating system, by their codes. */
const systemRemedies: Readonly<Record<string, string>> = {
  EACCES: elsewhere,
  EBUSY: 'Another program is using the file. Close it, or try again later.',
  ENOENT: 'Check the path.',
  EPERM: elsewhere,
  EROFS: 'The file system is read-only. Choose another path.',
  ENOSPC: 'The disk is full. Free some space and try again.',
};

/** The message of an error of the operating system, with what helps. */
export function systemErrorInWords({ code = '', message }: NodeJS.ErrnoException): string {
  const remedy = systemRemedies[code];
  return remedy ? withSentence(message, remedy) : message;
}

const goesOnBefore = /[\p{L}\p{N}.-]$/u;
const goesOnAfter = /^(?:[\p{L}\p{N}-]|\.\p{N})/u;

/** Whether a message has these words, and not as a part of longer ones. */
function isNamedIn(message: string, words: string): boolean {
  if (words === '') return false;
  for (let at = message.indexOf(words); at >= 0; at = message.indexOf(words, at + 1))
    if (!goesOnBefore.test(message.slice(0, at)) && !goesOnAfter.test(message.slice(at + words.length)))
      return true;
  return false;
}

/** What somebody typed for an option, as a message may quote it. */
function typedFor(command: Command, option: Option): readonly string[] {
  const name = option.attributeName();
  const value: unknown = command.getOptionValueSource(name) === 'cli' ? command.getOptionValue(name) : [];
  return (Array.isArray(value) ? value : [value])
    .filter((each) => typeof each === 'string' || typeof each === 'number')
    .flatMap((each) =>
      // A small number is in many messages by chance.
      Number.isFinite(Number(each)) ? [`got ${each}`] : [String(each), resolve(String(each))],
    );
}

/**
 * The option that the message is about: it begins with its name, or quotes what was typed for it. Most messages about a
 * folder begin with that, so `--store` would tell nothing.
 */
const optionIn = (message: string, command: Command): string | undefined =>
  command.options.find(
    (option) =>
      message.startsWith(`${option.attributeName()}: `) ||
      (option.long !== '--store' && typedFor(command, option).some((value) => isNamedIn(message, value))),
  )?.long;

/** Whether the disk that is full may be another one than that of the data directory, as for a backup or an export. */
function isFullElsewhere({ code, facts }: FactError<string>, command: Command): boolean {
  const store: unknown = command.getOptionValue('store');
  if (code !== 'disk-full' || typeof facts.path !== 'string' || typeof store !== 'string') return false;
  return !(resolve(facts.path) + sep).startsWith(resolve(store) + sep);
}

/** The message of an error that ended this command, with the option that would mend it unless it names one. */
export function withRemedy(error: FactError<string>, command: Command | undefined): string {
  const { name, code, message } = error;
  const { train, loss, classWeights } = command?.opts() ?? {};
  if (blamesJoinedNames(message, [train, loss, classWeights])) return withSentence(message, quoteLists);
  const flags = command?.options.map(({ long }) => long ?? '') ?? [];
  // The readers advise --prompt-field for a table without text, which may need --label instead.
  const mayLackLabel = code === 'no-documents' && message.includes('--prompt-field');
  if (!command || (!mayLackLabel && flags.some((flag) => isNamedIn(message, flag)))) return message;
  if (isFullElsewhere(error, command)) return message;
  const [, installation] =
    installations.find(([said]) => code === 'trainer-failed' && said.test(message)) ?? [];
  if (installation) return withSentence(message, installation);
  const { helps = {} } = remedies.find(({ errors }) => errors.includes(`${name} ${code}`)) ?? {};
  const [, known] = Object.entries(helps).find(([flag]) => flags.includes(flag)) ?? [];
  const option = optionIn(message, command);
  const remedy = known ?? (option && `Check ${option}.`);
  return remedy ? withSentence(message, remedy) : message;
}
