import { badOption } from '@murmuration/system/command';
import type { Command } from 'commander';
import type { SentCommandOptions } from '../terminal/sent-view.ts';
import { momentFromWords } from '../words/moment-from-words.ts';
import { withJson, withStore } from './options.ts';

export function addSent(program: Command): void {
  withJson(withStore(program.command('sent')))
    .argument('[hash]', 'show one entry in detail: its hash, or a unique prefix')
    .description('Show the egress log: what this peer has sent, when, how many bytes, and to how many peers.')
    .option('--since <time>', 'show only entries since this time: 2h, 7d or 2026-03-09', (text) =>
      momentFromWords(text),
    )
    .option('--to <peer>', 'show only what this peer received: its id, or the end of its id')
    .option('--fields', 'list every field that a peer can send, and how --privacy protects it', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur sent --store my-run --since 2h
  murmur sent --store my-run bafkreihdwdcefgh

Messages derived from your data have one entry each. Votes and similar messages
are summed. An entry is written before its message is sent. ε is the privacy
budget spent up to that entry.`,
    )
    .action(async (hash: string | undefined, options: SentCommandOptions) => {
      if (hash !== undefined && (options.since !== undefined || options.to !== undefined || options.fields))
        throw badOption(
          `Cannot combine the hash ${hash} with --since, --to or --fields. Pass the hash alone.`,
        );
      const { printFields, printSent, printThing } = await import('../terminal/sent-view.ts');
      if (options.fields) return printFields(options.json);
      return hash === undefined ? printSent(options) : printThing(options.store, hash, options.json);
    });
}
