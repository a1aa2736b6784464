import type { Command } from 'commander';
import { type PeerOptions, wholeNumber, withPeerOptions } from './options.ts';

export const withPatience = (command: Command): Command =>
  command
    .option(
      '--patience <rounds>',
      'as a founder, let the run end once so many rounds have brought no lower loss on held-out data',
      wholeNumber(1, 2 ** 31),
    )
    .option('--no-patience', 'let it go on all the same (the default; the last choice is remembered)');

export function addStart(program: Command): void {
  withPatience(withPeerOptions(program.command('start')))
    .description(
      'start the peer of a folder again (or a founder for the first time), from the last certified round',
    )
    .addHelpText(
      'after',
      `
Example:
  murmur start --store my-run

Data paths and addresses that you gave the last time are remembered.`,
    )
    .action(async (options: PeerOptions) => {
      const { runPeer } = await import('./run-peer.ts');
      await runPeer(options);
    });
}
