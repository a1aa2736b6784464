import { thisRelease } from '@murmuration/base/start';
import { Command, Help, type HelpConfiguration, type Option } from 'commander';
import { commandGroups } from './command-groups.ts';
import { hideRareOptions, shortenHelp } from './short-help.ts';

const standard = new Help();

/** Where help differs from commander's layout. */
const helpFormat: HelpConfiguration = {
  /** Commander's 40 leaves descriptions unwrapped beside long flags in a narrow terminal. */
  minWidthToWrap: 20,
  /** Without arguments, so that each summary fits on its line. */
  subcommandTerm: (command: Command): string => command.name(),
  /** The overview must fit a screen, so its one sentence follows the usage without a gap. */
  formatHelp(command: Command, helper: Help): string {
    const text = standard.formatHelp.call(helper, command, helper);
    return command.parent ? text : text.replace('\n\n', '\n');
  },
  /** A switch is off unless given, and one pair of parentheses holds default, choices and variable. */
  optionDescription: (option: Option): string =>
    standard
      .optionDescription(option)
      .replace(/ \(default: false\)$/, '')
      .replace(/\) \((?=choices: |env: )/, '; '),
};

/**
 * Commander suggests what is spelled alike, such as `start` for `stat`. Whoever types a beginning means what begins so.
 */
export function refuseBeginning(program: Command, [typed = '']: readonly string[]): void {
  const names = program.commands.map((command) => command.name()).filter((name) => name.startsWith(typed));
  if (typed === '' || names.length === 0 || names.includes(typed)) return;
  const meant = names.length === 1 ? names[0] : `one of ${names.join(', ')}`;
  program.error(`error: unknown command '${typed}'\n(Did you mean ${meant}?)`);
}

/** For `murmur help COMMAND… [--all]`, of which commander reads only the first name. */
function chooseHelp(program: Command, words: readonly string[]): void {
  const below = (command: Command, name = ''): Command =>
    command.commands.find((each) => each.name() === name) ?? command;
  const outer = below(program, words[0]);
  const inner = words.slice(1).reduce(below, outer);
  if (outer !== program && inner !== outer) outer.help = (): never => inner.help();
  if (words.includes('--all')) for (const option of inner.options) option.hideHelp(false);
  else if (inner.name() === 'train') hideRareOptions(inner);
}

/** The command line. With `argv`, only the command that it names is loaded, and the others are merely listed. */
export async function createProgram(argv?: readonly string[]): Promise<Command> {
  const names = Object.values(commandGroups).flatMap(Object.keys);
  const named = argv?.find((word) => names.includes(word));
  const needsAll = argv === undefined || named === 'completion';
  const program = new Command('murmur')
    .description('Peer-to-peer federated training of one shared model, without a server.')
    .version(thisRelease.version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .configureHelp(helpFormat)
    .showHelpAfterError('(see --help)')
    .exitOverride();
  // These words cannot be wrong, and loading what measures an error's lines would slow their answer by a quarter.
  if (!argv?.every((word) => ['help', '--help', '-h', '--version', '-V'].includes(word))) {
    const { printError } = await import('./print-error.ts');
    program.configureOutput({ outputError: (text) => printError(text.trimEnd()) });
  }
  for (const [heading, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(heading);
    for (const [name, { summary, load }] of Object.entries(commands)) {
      if (needsAll || name === named) (await load())(program);
      else program.command(name);
      program.commands.at(-1)?.summary(summary);
    }
  }
  if (argv?.[0] === 'help') chooseHelp(program, argv.slice(1));
  else if (argv?.some((word) => word === '--help' || word === '-h')) shortenHelp(program);
  if (named) (await import('./typed-paths.ts')).readTypedPaths(program);
  return program.helpCommand('help [command]', 'show the options and examples of a command');
}
