import type { Command } from 'commander';
import { readLinkArguments } from './link-arguments.ts';
import { type PeerOptions, withPeerOptions } from './options.ts';

export function addJoin(program: Command): void {
  withPeerOptions(program.command('join'))
    .argument('<link...>', 'run link that `murmur start` or a member printed')
    .description(
      'join a run and train on your own data. The files stay here; model updates and statistics that leave can reveal their content, unless you pass --privacy (see murmur sent --fields)',
    )
    .addHelpText(
      'after',
      `
Example:
  murmur join murmur1… --data ~/texts

A link with a checkpoint (see \`murmur status --checkpoint\`) starts from there: the ledger before it is not fetched.
Ctrl-C stops cleanly; \`murmur start\` goes on from where the peer was.`,
    )
    .action(async (words: readonly string[], options: PeerOptions) => {
      const link = readLinkArguments(words);
      const { runPeer } = await import('./run-peer.ts');
      await runPeer(options, link);
    });
}
