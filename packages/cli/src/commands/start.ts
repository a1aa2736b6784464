import { startPeer } from '@murmuration/run';
import type { Command } from 'commander';
import { type PeerOptions, savedOptionsNote, wholeNumber, withPeerOptions } from './options.ts';

export const withPatience = (command: Command): Command =>
  command
    .optionsGroup('End of the run:')
    .option(
      '--patience <rounds>',
      'early stopping, for founders: end the run after this many rounds without a lower validation loss',
      wholeNumber(1, 2 ** 31),
    )
    .option('--no-patience', 'ignore the validation loss (default)');

export function addStart(program: Command): void {
  withPatience(withPeerOptions(program.command('start')))
    .optionsGroup('After a fault or a restore:')
    .option(
      '--discard-unsent',
      'discard what this peer has trained and not sent yet, and resume from the shared model (not saved)',
    )
    .option(
      '--fork',
      "as the run's only member, continue from the backup without waiting for other peers; those with later rounds must join again (not saved)",
    )
    .description(
      'Start the peer of a data directory: resume from the last certified round, or begin a run that ' +
        '`murmur init` created.',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur start --store my-run --data ~/texts  # first start
  murmur start --store my-run                 # resume

${savedOptionsNote}`,
    )
    .action(async (options: PeerOptions) => {
      const { runPeer } = await import('./run-peer.ts');
      await runPeer(options, async (request, onPrepared) => {
        onPrepared();
        return { peer: await startPeer(request) };
      });
    });
}
