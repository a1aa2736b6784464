/** What `--help` prints where the whole help is long: examples, then what most people need. `murmur help` has more. */
import type { Command } from 'commander';

const examples = {
  train: `# fine-tune a language model, and print a link for the others
murmur train HuggingFaceTB/SmolLM2-135M-Instruct --data ~/notes`,
  join: `# join with your own files
murmur join murmur1… --data ~/stories`,
};

const ofData = {
  '--data': 'files or folders to train on; repeatable',
  '--exclude': 'leave out these text files or folders; repeatable',
  '--dry-run': 'show what would be learned, and exit',
};

const ofDisclosure = {
  '--no-memorize': 'fine-tuning: language, style and skill; no guarantee',
  '--memorize': 'fine-tuning: facts; everybody with the model can read your text',
  '--privacy': 'with differential privacy, such as epsilon=8',
};

const ofPeer = {
  '--store': 'data directory (default: murmuration-peer)',
  '--nickname': 'the name that other peers see',
  '--threads': 'CPU threads (default: half of the cores)',
  '--listen': 'port on which others can connect',
  '--json': 'print JSON, one object per line',
};

const disclosure =
  'Files are not uploaded, but the model and its updates can reveal their content. Without a choice, a terminal asks ' +
  'before fine-tuning, and a script does not memorize. Ctrl-C stops the peer, and `murmur start` resumes.';

interface ShortHelp {
  readonly examples: readonly string[];
  /** By heading: names of commands, or flags with their descriptions. */
  readonly sections: Readonly<Record<string, readonly string[] | Readonly<Record<string, string>>>>;
  readonly notes: readonly string[];
}

const shortHelps: Readonly<Record<string, ShortHelp>> = {
  murmur: {
    examples: [
      '# start or join a run in the browser\nmurmur page',
      examples.train,
      examples.join,
      '# ask the shared model\nmurmur chat',
    ],
    sections: {
      'Train a model:': ['train', 'join', 'start', 'link', 'demo'],
      'Use it:': ['chat', 'predict', 'eval', 'export'],
      'Check on it:': ['page', 'status', 'data', 'doctor'],
    },
    notes: [
      'All commands: murmur help\nThe options of one: murmur help COMMAND\nThe version: murmur --version',
    ],
  },
  train: {
    examples: [
      examples.train,
      '# predict a column of a table\nmurmur train --data cohort.csv --label outcome',
      '# classify images, with one folder per class\nmurmur train --data scans/',
      '# pretrain a small language model\nmurmur train --data texts/',
    ],
    sections: {
      'Data:': { ...ofData, '--label': 'the column of a table to predict' },
      'What the model learns from you:': ofDisclosure,
      'The run:': {
        '--name': "its name (default: the model's)",
        '--min-peers': 'wait for this many peers with data',
        '--rounds': 'train this long, without early stopping',
      },
      'This peer:': ofPeer,
    },
    notes: [
      `Anyone with the link can read and change the model. ${disclosure}`,
      'More options and examples: murmur help train',
    ],
  },
  join: {
    examples: [
      examples.join,
      '# first see what the model could memorize, and who can get it\nmurmur join murmur1… --data ~/handbook --dry-run',
      '# protect each patient\nmurmur join murmur1… --data cohort.csv --privacy epsilon=8,unit=patient',
    ],
    sections: {
      'Data:': { ...ofData, '--observer': 'follow the run without data' },
      'What the model learns from you:': ofDisclosure,
      'This peer:': ofPeer,
    },
    notes: [disclosure, 'All options: murmur help join'],
  },
};

function textOf(command: Command, { examples, sections, notes }: ShortHelp): string {
  const help = command.createHelp();
  const helpWidth = command.configureOutput().getOutHelpWidth?.() ?? 80;
  help.prepareContext({ helpWidth });
  const rowsOf = (items: ShortHelp['sections'][string]): readonly (readonly [string, string])[] =>
    Array.isArray(items)
      ? items.map((name) => [name, `${command.commands.find((each) => each.name() === name)?.summary()}`])
      : Object.entries(items).map(([flag, text]) => [
          `${command.options.find(({ long }) => long === flag)?.flags}`,
          text,
        ]);
  const width = Math.max(
    ...Object.values(sections)
      .flatMap(rowsOf)
      .map(([term]) => term.length),
  );
  const paragraphs = [
    `Usage: ${help.commandUsage(command)}`,
    help.boxWrap(command.description().replace(/(?<=\.) .*/s, ''), helpWidth),
    `Examples:\n${examples.join('\n').replace(/^/gm, '  ')}`,
    ...Object.entries(sections).map(([heading, items]) =>
      [heading, ...rowsOf(items).map(([term, text]) => help.formatItem(term, width, text, help))].join('\n'),
    ),
    ...notes.map((note) => help.boxWrap(note, helpWidth)),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}

export function shortenHelp(program: Command): void {
  for (const command of [program, ...program.commands]) {
    const short = shortHelps[command.name()];
    if (short) command.outputHelp = (): void => command.configureOutput().writeOut?.(textOf(command, short));
  }
}

/** The options that `murmur help train` has without `--all`. */
const usualOfTrain = new Set([
  ...[ofData, ofDisclosure, ofPeer].flatMap(Object.keys),
  ...['--label', '--schema', '--classes', '--duration', '--horizon'],
  ...['--name', '--min-peers', '--rounds', '--train', '--replay', '--parts'],
  ...['--device', '--observer', '--sites', '--pool', '--set'],
]);

export function hideRareOptions(train: Command): void {
  const rare = train.options.filter(({ long = '' }) => !usualOfTrain.has(long));
  for (const option of rare) option.hideHelp();
  train.addHelpText(
    'after',
    '\nAll options, also for network, limits and optimizer: murmur help train --all',
  );
}
