import { Argument, type Command } from 'commander';
import { bashScript } from '../completion/bash.ts';
import { type CommandNode, commandTree } from '../completion/command-tree.ts';
import { fishScript } from '../completion/fish.ts';
import { zshScript } from '../completion/zsh.ts';

const scripts = { bash: bashScript, zsh: zshScript, fish: fishScript } as const satisfies Record<
  string,
  (tree: CommandNode) => string
>;

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .addArgument(new Argument('<shell>', 'shell to complete in').choices(Object.keys(scripts)))
    .description('Print a completion script for bash, zsh or fish. It completes commands, options and files.')
    .addHelpText(
      'after',
      `
Examples:
  murmur completion bash > ~/.local/share/bash-completion/completions/murmur
  murmur completion zsh > "\${fpath[1]}/_murmur"
  murmur completion fish > ~/.config/fish/completions/murmur.fish

Save the script again after you update murmur.`,
    )
    .action((shell: keyof typeof scripts) => {
      process.stdout.write(scripts[shell](commandTree(program)));
    });
}
