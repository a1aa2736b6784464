import { type RecoveryPlan, recover, type SparePlan, signWithSpare } from '@murmuration/run';
import type { Command } from 'commander';
import { confirm } from '../terminal/confirm.ts';
import { commandLine } from '../words/command-line.ts';
import { exposedInWords } from './id.ts';
import { collect, withJson, withStore } from './options.ts';

interface RecoverCommandOptions {
  readonly store: string;
  readonly json: boolean;
  readonly yes: boolean;
  readonly keep?: readonly string[];
  readonly spare?: readonly string[];
}

const signersInWords = ({ needed, spares }: Pick<RecoveryPlan, 'needed' | 'spares'>): string =>
  spares > 0 ? `${needed} founders or spare keys` : `${needed} founders`;

const explain = ({ round, listed, dropped, signed, overtaken, ...plan }: RecoveryPlan): string => `
This reopens the run after round ${round}, without a vote of its members.
  who goes on    ${listed.join('\n                 ')}
  who is dropped ${dropped.join('\n                 ') || 'nobody'}
                 (dropped members become guests; what they contributed stays)
  who must sign  ${signersInWords(plan)}; ${signed.length} have
It is a reset of trust: the rounds up to ${round} stay as they are, from there on everybody relies on the founders
that no other history goes on from an earlier round. Rounds above ${round} that somebody else may have are given up.
The ledger shows for ever that the founders did this, and who. Do it when the missing members will not come back, not
while they might.
${
  overtaken === undefined
    ? ''
    : `
This founder has signed an opening after round ${overtaken} before. The run has gone on since, so nothing
came of it: this one replaces it, and nobody should sign that one any more.
`
}`;

const explainToSpare = ({ round, listed, signed }: SparePlan): string => `
This lets the run go on after round ${round} without anybody but
  ${listed.join('\n  ')}
as ${signed.join(', ')} asks for. A spare key signs this once: ask that founder first, and by phone.
`;

/** Where there is no folder of a founder: on the machine of whoever keeps the key. */
async function signOnly(opening: string, spare: string, { json, yes }: RecoverCommandOptions): Promise<void> {
  const done = await signWithSpare({
    spare,
    opening,
    async confirm(plan) {
      console.error(explainToSpare(plan));
      return yes || (await confirm('Sign this? [y/N] '));
    },
  });
  console.log(json ? JSON.stringify(done) : done.opening);
  if (!json) console.error('signed: give this back to the founder, who runs `murmur recover` with it');
}

export function addRecover(program: Command): void {
  withJson(withStore(program.command('recover')))
    .argument(
      '[statement]',
      "recovery statement that another founder's `murmur recover` printed (default: create one)",
    )
    .summary('recover a run that has lost its quorum')
    .description(
      'Recover a run that has lost its quorum. More than two thirds of the founders must sign a ' +
        'recovery statement, or one of two founders and a spare key.',
    )
    .option(
      '--keep <peer id>',
      'member to keep, for a new statement; repeatable (default: all; with two members and --spare, ' +
        'only this one)',
      collect,
    )
    .option('--spare <file>', 'also sign with this spare key (see `murmur id --spare`); repeatable', collect)
    .option('--yes', 'skip the confirmation prompt', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur recover --store my-run --spare spare.key  # one of two founders, alone
  murmur recover 'AbC…' --spare spare.key          # on the key's own machine

Stop this peer first. The founders sign in turn, on their own machines, and each
passes the printed statement to the next. The last signer's peer notifies the
others when it starts again.`,
    )
    .action(async (opening: string | undefined, options: RecoverCommandOptions, command: Command) => {
      const { store, json, yes, keep, spare } = options;
      const [key, ...others] = spare ?? [];
      const isApart = command.getOptionValueSource('store') === 'default' && others.length === 0;
      if (opening !== undefined && key !== undefined && isApart) return signOnly(opening, key, options);
      const done = await recover({
        directory: store,
        ...(opening !== undefined && { opening }),
        ...(keep && { listed: keep }),
        ...(spare && { spares: spare }),
        async confirm(plan) {
          for (const file of plan.exposed) console.error(exposedInWords(file));
          console.error(explain(plan));
          return yes || (await confirm('Sign this? [y/N] '));
        },
      });
      if (json) {
        console.log(JSON.stringify(done));
        return;
      }
      console.log(done.opening);
      console.error(
        done.isComplete
          ? `complete: start this peer, it tells the others\n  ${commandLine(['start', '--store', store])}`
          : `${done.signed.length} of ${signersInWords(done)} have signed; give this to the next one`,
      );
    });
}
