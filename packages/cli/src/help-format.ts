import { type Command, Help, type HelpConfiguration, type Option } from 'commander';

const standard = new Help();

/** Where help differs from commander's layout. */
export const helpFormat: HelpConfiguration = {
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
