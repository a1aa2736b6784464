import { formatRunWord, type InvitedRole, invite, parseRunLink } from '@murmuration/run';
import { type Command, Option } from 'commander';
import { printError } from '../print-error.ts';
import { printInvitationNotes } from './invitation-notes.ts';
import { type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';

interface InviteCommandOptions extends StoreOptions {
  readonly link?: string;
  readonly expires?: number;
  readonly role: InvitedRole;
  readonly uses: number;
}

const effects = {
  member: 'This peer will vote and can host a pool. To invite a volunteer instead, add --role guest.',
  volunteer: 'This volunteer has full weight in every pool.',
  'own-volunteer': 'This volunteer has full weight in your pool. Other hosts treat it as anonymous.',
} as const;

export function addInvite(program: Command): void {
  withJson(withStore(program.command('invite')))
    .argument('<peer id>', 'peer to invite, as `murmur id` prints it')
    .description(
      'Sign an invitation that makes a peer a member, and print the link to send to it. For founders; in a public run, any member can invite a volunteer to its pool.',
    )
    .option(
      '--link <link>',
      'add the invitation to this link, or co-sign the invitation in it (default: the output of `murmur ' +
        'link`)',
    )
    .option('--expires <round>', 'last round in which the invitation is valid', wholeNumber(1, 2 ** 31))
    .addOption(
      new Option(
        '--role <role>',
        'a member votes; a guest does not, but its contributions are fetched before those of uninvited peers; in a public run it is a volunteer with full weight',
      )
        .choices(['member', 'guest'])
        .default('member'),
    )
    .option(
      '--uses <count>',
      'how many times the peer can use the invitation, to rejoin after leaving',
      wholeNumber(1, 1_000),
      1,
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur invite 12D3KooW… --store my-run
  murmur invite 12D3KooW… --role guest  # a volunteer of a public run`,
    )
    .action(
      async (
        guest: string,
        { store, json, link, expires, role, uses }: InviteCommandOptions,
        command: Command,
      ) => {
        const terms = {
          ...(command.getOptionValueSource('role') === 'cli' && { role }),
          uses,
          ...(expires ? { expires } : {}),
        };
        const invited = await invite({ directory: store, guest, ...(link && { link }), ...terms });
        if (json) console.log(JSON.stringify(invited));
        else {
          console.log(formatRunWord(parseRunLink(invited.link)));
          if (invited.invitedAs) printError(effects[invited.invitedAs]);
          if (invited.signatures < invited.needed)
            console.error(
              `${invited.signatures} of ${invited.needed} founders have signed. Send this link to the next founder.`,
            );
          else await printInvitationNotes(store);
        }
      },
    );
}
