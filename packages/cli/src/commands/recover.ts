import { type RecoveryPlan, recover, type SparePlan, signWithSpare } from '@murmuration/run';
import { commandLine } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { confirm } from '../terminal/confirm.ts';
import { exposedInWords } from './id.ts';
import { collect, type StoreOptions, withJson, withStore } from './options.ts';

interface RecoverCommandOptions extends StoreOptions {
  readonly yes: boolean;
  readonly keep?: readonly string[];
  readonly spare?: readonly string[];
}

const signersInWords = ({ needed, spares }: Pick<RecoveryPlan, 'needed' | 'spares'>): string =>
  spares > 0 ? `${needed} founders or spare keys` : `${needed} founders`;

const explain = ({ round, listed, dropped, signed, overtaken, ...plan }: RecoveryPlan): string =>
  [
    '',
    `This recovers the run after round ${round}, without a vote of its members.`,
    `  kept        ${listed.join('\n              ')}`,
    `  dropped     ${dropped.join('\n              ') || 'nobody'}`,
    '              (dropped members become guests; their contributions stay)',
    `  signatures  ${signersInWords(plan)} needed; ${signed.length} so far`,
    `Recovery resets trust. Rounds up to ${round} stay as they are. From there on, all peers trust the ` +
      'founders that no other history continues from an earlier round. ' +
      `Any rounds after ${round} that other peers have are abandoned. ` +
      'The ledger permanently records the recovery and its signers. Recover only if the missing members ' +
      'will not come back.',
    '',
    ...(overtaken === undefined
      ? []
      : [
          `This founder already signed a recovery statement after round ${overtaken}. The run has continued since, so that statement had no effect. This one replaces it: nobody should sign the old one.`,
          '',
        ]),
  ].join('\n');

const explainToSpare = ({ round, listed, signed }: SparePlan): string => `
This recovers the run after round ${round} with only these members:
  ${listed.join('\n  ')}
Requested by ${signed.join(', ')}. A spare key signs this only once: confirm with that founder first, by phone.
`;

/** Where there is no folder of a founder: on the machine of whoever keeps the key. */
async function signOnly(opening: string, spare: string, { json, yes }: RecoverCommandOptions): Promise<void> {
  const done = await signWithSpare({
    spare,
    opening,
    async confirm(plan) {
      printError(explainToSpare(plan));
      return yes || (await confirm('Sign this? [y/N] '));
    },
  });
  console.log(json ? JSON.stringify(done) : done.opening);
  if (!json) printError('Signed. Return this statement to the founder, who passes it to `murmur recover`.');
}

export function addRecover(program: Command): void {
  withJson(withStore(program.command('recover')))
    .argument(
      '[statement]',
      "recovery statement that another founder's `murmur recover` printed (default: create one)",
    )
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
          for (const file of plan.exposed) printError(exposedInWords(file));
          printError(explain(plan));
          return yes || (await confirm('Sign this? [y/N] '));
        },
      });
      if (json) {
        console.log(JSON.stringify(done));
        return;
      }
      console.log(done.opening);
      printError(
        done.isComplete
          ? `The statement is complete. Start this peer to notify the others:\n  ${commandLine(['start', '--store', store])}`
          : `${done.signed.length} of ${signersInWords(done)} have signed. Pass this statement to the next signer.`,
      );
    });
}
