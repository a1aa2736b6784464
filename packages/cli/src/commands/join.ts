import { join } from '@murmuration/run';
import type { Command } from 'commander';
import { readLinkArguments } from './link-arguments.ts';
import { type PeerOptions, savedOptionsNote, withPeerOptions } from './options.ts';

export function addJoin(program: Command): void {
  withPeerOptions(program.command('join'))
    .argument('<link...>', 'run link, as printed by `murmur train`, `murmur start` or `murmur link`')
    .description(
      'Join a run and train on your own data. Your files stay on this machine. The model updates and ' +
        'statistics that the peer sends can reveal their content, unless you pass --privacy (see `murmur ' +
        'sent --fields`). Without it, a fine-tuned chat model learns to quote small data sets: everybody with the ' +
        'model can read their sentences.',
    )
    .addHelpText(
      'after',
      `
Example:
  murmur join murmur1… --data ~/texts

A link with a trusted block (see \`murmur status --checkpoint\`) starts at that
block, and the earlier ledger is not fetched. Ctrl-C stops the peer cleanly, and
\`murmur start\` resumes.

${savedOptionsNote}`,
    )
    .action(async (words: readonly string[], options: PeerOptions) => {
      const link = readLinkArguments(words);
      const { runPeer } = await import('./run-peer.ts');
      await runPeer(options, (request, onPrepared) => {
        onPrepared();
        return join(link, request);
      });
    });
}
