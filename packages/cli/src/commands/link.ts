import { currentLink, formatRunLink, formatRunWord, statusOf } from '@murmuration/run';
import { CliError } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { printInvitationNotes, reachInWords } from './invitation-notes.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface LinkOptions extends StoreOptions {
  readonly lan: boolean;
}

export function addLink(program: Command): void {
  withJson(withStore(program.command('link')))
    .description(
      'Print the link that others join the run with. It contains the addresses of reachable peers.',
    )
    .option('--lan', 'include local network addresses', false)
    .addHelpText(
      'after',
      `
Example:
  murmur link --store my-run`,
    )
    .action(async ({ store: directory, json, lan }: LinkOptions) => {
      const link = await currentLink(directory, { lan });
      if (link.peers.length === 0)
        throw new CliError(
          `Cannot create a link: ${directory} has no peer address yet. Run \`murmur start\` once, so that the peer saves its address.`,
          { code: 'no-address', directory },
        );
      const { runId, amended, reach } = link;
      const pending = (await statusOf(directory)).status?.status.amendment;
      if (pending?.needs === 'link' && !pending.successors.includes(amended ?? runId))
        printError(
          'This link is outdated: the founders have replaced the secret. Ask one for the current link.',
        );
      if (json) {
        console.log(
          JSON.stringify({ runId, amended, link: formatRunLink(link), word: formatRunWord(link), reach }),
        );
        return;
      }
      console.log(formatRunWord(link));
      const hint = reachInWords(link);
      if (hint) printError(hint);
      await printInvitationNotes(directory);
    });
}
