/** docs/reference/cli.md, from commander's objects. */
import type { Command, Option } from 'commander';
import { code, linkTo, list, plain } from './markdown.ts';
import { environmentVariables, exitCodeSection, signals } from './process-sections.ts';

const introduction = `# Command-line reference

\`murmur help COMMAND\` prints a command's options and examples. For \`train\` and \`join\`, \`--help\` has only the common ones.
\`murmur help train\` has about 25 options, and \`murmur help train --all\` has all. \`murmur --version\` prints the version.
\`murmur\` alone prints the state of the run and suggests what to do next.

An option that several commands share is described once; the other commands link to it. \`murmur train\` also accepts
the options of \`murmur init\` that apply to a model from a file.

See also: ${['Common options', 'Exit codes', 'Signals', 'Environment variables'].map((heading) => linkTo(heading)).join(', ')}.`;

/** An option of at least this many commands is described under "Common options". */
const commonMin = 10;

const nameOf = (command: Command): string =>
  command.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();

const subcommandsOf = (command: Command): Command[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((inner) => command.commands.includes(inner));

const withSubcommands = (command: Command): Command[] => [
  command,
  ...subcommandsOf(command).flatMap(withSubcommands),
];

const described = (term: string, description: string): string =>
  description ? `${code(term)}: ${plain(description)}` : code(term);

const optionItem = (command: Command, option: Option): string =>
  described(
    option.flags,
    `${command.createHelp().optionDescription(option)}${option.mandatory ? ' (required)' : ''}`,
  );

const visibleOptions = ({ options }: Command): Option[] => options.filter(({ hidden }) => !hidden);

/** Where each option is described: among the commands that share it, at the one with the fewest options. */
function homesOf(commands: readonly Command[]): Map<string, string> {
  const uses = commands
    .toSorted((a, b) => a.options.length - b.options.length)
    .flatMap((command) =>
      visibleOptions(command).map((option) => ({ command, item: optionItem(command, option) })),
    );
  return new Map(
    [...Map.groupBy(uses, ({ item }) => item)].map(([item, [first, ...others]]) => [
      item,
      first && others.length + 1 < commonMin ? nameOf(first.command) : 'Common options',
    ]),
  );
}

function commandSection(command: Command, homes: ReadonlyMap<string, string>): string[] {
  const [help, name] = [command.createHelp(), nameOf(command)];
  const homeOf = (option: Option): string => homes.get(optionItem(command, option)) ?? name;
  const byHome = Map.groupBy(visibleOptions(command), homeOf);
  const groups = Map.groupBy(
    byHome.get(name) ?? [],
    ({ helpGroupHeading }) => helpGroupHeading ?? 'Options:',
  );
  const shared = [...byHome]
    .filter(([home]) => home !== name)
    .map(([home, options]) => linkTo(home, options.map(({ long, flags }) => code(long ?? flags)).join(', ')));
  return [
    `### ${name}`,
    `${code(help.commandUsage(command))}: ${plain(command.description())}`,
    list(help.visibleArguments(command).map((one) => described(one.name(), help.argumentDescription(one)))),
    ...[...groups].flatMap(([heading, options]) => [
      heading === 'Options:' ? '' : plain(heading),
      list(options.map((option) => optionItem(command, option))),
    ]),
    shared.length > 0 ? `Shared options: ${shared.join('; ')}` : '',
  ];
}

export function cliPage(program: Command): string[] {
  const groups = [...Map.groupBy(subcommandsOf(program), (command) => command.helpGroup() || 'Commands:')];
  const commands = groups.flatMap(([, members]) => members.flatMap(withSubcommands));
  const homes = homesOf(commands);
  return [
    introduction,
    list(
      groups.map(
        ([heading, members]) =>
          `**${heading}** ${members.map((one) => linkTo(nameOf(one), one.name())).join(', ')}`,
      ),
    ),
    '## Common options',
    list([...homes].flatMap(([item, home]) => (home === 'Common options' ? item : []))),
    '## Commands',
    ...commands.flatMap((command) => commandSection(command, homes)),
    exitCodeSection,
    signals,
    environmentVariables,
  ];
}
