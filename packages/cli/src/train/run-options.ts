/** The options of `init` for a command that founds a run and starts its peer. */
import { Command, Option } from 'commander';
import { withPeerOptions } from '../commands/options.ts';
import { initOptions, settingOption } from '../commands/setting-options.ts';

export const runGroup = 'Settings of a new run (default: chosen from model and data):';

/** Help has them only with `--all`. */
const furtherGroup = 'Further settings of a new run (a stated default is that of `murmur init`):';

export interface RunOptionsInit {
  /** Those that help lists, with what the command does without them. */
  readonly listed: Readonly<Record<string, string>>;
  /** Those that the command does not have. */
  readonly without: readonly string[];
}

/** Adds `--dry-run`, `--min-peers`, `--replay`, `--seed` and the options of `init` that a peer lacks. */
export function addRunOptions(command: Command, { listed, without }: RunOptionsInit): void {
  command.addOption(
    new Option(
      '--dry-run',
      'print the plan and exit without creating a run; the model is downloaded',
    ).helpGroup(runGroup),
  );
  for (const name of ['minPeers', 'replay', 'seed'] as const)
    command.addOption(settingOption(name).helpGroup(runGroup));
  const peer = withPeerOptions(new Command());
  const taken = new Set([...peer.options.map((option) => option.attributeName()), 'seed', ...without]);
  const options = initOptions().filter((option) => !taken.has(option.attributeName()));
  for (const option of options) {
    const description = listed[option.attributeName()];
    option.helpGroup(description ? runGroup : furtherGroup).hideHelp(!description);
    command.addOption(option);
    // Commander has taken the value, which is `init`'s, and would show it.
    Object.assign(option, { description: description ?? option.description, defaultValue: undefined });
  }
}
