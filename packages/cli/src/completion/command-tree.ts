/**
 * What there is to complete, as commander knows it. `@bomb.sh/tab` completes no files or folders, and starts the command at
 * each key press.
 */
import type { Argument, Command, Option } from 'commander';

/** What a value is completed with: one of some words, the names of files or folders, or nothing. */
export type Values = readonly string[] | 'files' | 'folders' | 'none';

export interface OptionNode {
  /** With their dashes. */
  readonly names: readonly string[];
  readonly description: string;
  /** Absent for a switch. */
  readonly values?: Values;
  /** What the value is called, such as `directory`. */
  readonly valueName: string;
}

export interface CommandNode {
  /** The words that lead to it, without `murmur`. */
  readonly path: readonly string[];
  readonly description: string;
  readonly options: readonly OptionNode[];
  readonly commands: readonly CommandNode[];
  /** What its arguments are completed with; absent if it takes none. */
  readonly values?: Values;
}

/** Options and arguments say by the names of their values whether these are files. */
function valuesOf({ argChoices }: Pick<Option | Argument, 'argChoices'>, name: string): Values {
  if (argChoices) return argChoices;
  if (/directory/.test(name)) return 'folders';
  return /file|path/.test(name) ? 'files' : 'none';
}

function optionNode(option: Option): OptionNode {
  const valueName = /[<[](.*?)(?:\.\.\.)?[>\]]/.exec(option.flags)?.[1] ?? '';
  return {
    names: [option.short, option.long].filter((name) => name !== undefined && name !== null),
    description: option.description,
    valueName,
    ...(option.required || option.optional ? { values: valuesOf(option, valueName) } : {}),
  };
}

export function commandTree(command: Command, path: readonly string[] = []): CommandNode {
  const help = command.createHelp();
  const [argument] = command.registeredArguments;
  return {
    path,
    description: command.summary() || command.description(),
    options: help.visibleOptions(command).map(optionNode),
    commands: help.visibleCommands(command).map((each) => commandTree(each, [...path, each.name()])),
    ...(argument ? { values: valuesOf(argument, argument.name()) } : {}),
  };
}

/** A command and all below it. */
export const everyCommand = (node: CommandNode): readonly CommandNode[] => [
  node,
  ...node.commands.flatMap(everyCommand),
];

/** For all three shells: nothing in it has a meaning. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
