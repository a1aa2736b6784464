import { join } from 'node:path';
import { second } from '@murmuration/base';
import { checkHasClassSums, leaveWaitMs, removeFolder, stopPeer } from '@murmuration/run';
import { openStore, readStore } from '@murmuration/store';
import { CliError, commandLine } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { confirm } from '../terminal/confirm.ts';
import { sayFarewell } from '../terminal/farewell.ts';
import { type LeaveOptions, settleReplay, withdrawSums } from '../terminal/withdrawal.ts';
import { advise } from '../words/advice.ts';
import { decimalNumber, withStore } from './options.ts';

export function addLeave(program: Command): void {
  withStore(program.command('leave'))
    .description(
      'Leave the run: ask the other members to retire this member. The data directory is kept unless ' +
        'you pass --delete.',
    )
    .option('--delete', 'then delete the data directory, including key and ledger', false)
    .option('--no-replay', 'first ask the other peers never to replay your text; a terminal offers this')
    .option('--withdraw', "first subtract this peer's class sums from a classifier", false)
    .option('--yes', 'skip the confirmation prompt', false)
    .option('--now', 'do not wait until this member is retired', false)
    .option(
      '--wait <seconds>',
      'how long to wait at most until this member is retired',
      decimalNumber(1, 86_400),
      leaveWaitMs / second,
    )
    .addHelpText(
      'after',
      `
Example:
  murmur leave --store my-peer

Past contributions stay in the shared model, unless a classifier's class sums
are withdrawn, which is final. A member counts toward the quorum until a block
that retires it is final, so the peer runs once more until then. With --now it
counts until the others retire it as inactive, which never happens with
--quorum byzantine.

Other peers keep what you taught by training on text that the model writes in
imitation of yours (generative replay). --no-replay ends that for good. Unless a
peer confirms it within --wait, nothing is deleted; with --now, it only warns.

The commands log, verify, export and page still work afterward. \`murmur start\`
rejoins as a guest, and so does an installed service: remove that with
\`murmur service remove\`.`,
    )
    .action(async (options: LeaveOptions) => {
      const { store, yes, now, wait, delete: deletes } = options;
      openStore({ directory: store, readOnly: true }).close();
      if (options.withdraw) await checkHasClassSums(store);
      if (!yes && !(await confirm(questionFor(store, deletes))))
        throw new CliError('Canceled. Nothing was changed.', { code: 'not-confirmed' });
      await stopPeer(store).catch(advise('not-stopped', ' Nothing was changed.'));
      if (options.withdraw) await withdrawSums(options);
      await settleReplay(options);
      if (!now && (await wasMember(store)) && !(await sayFarewell(store, wait * second))) return;
      // A killed peer leaves its trainer's arrays in shared memory.
      (await import('@murmuration/training')).cleanUpTrainer(join(store, 'engine'));
      if (deletes) removeFolder(store);
      else if (yes) printError(`Warning: the peer's key remains in ${store}. Pass --delete to delete it.`);
      console.log(
        deletes
          ? `left the run and deleted the peer's files in ${store}`
          : `left the run; ${store} is kept, with its ledger and model. To delete it: ${commandLine(['leave', '--delete', '--store', store])}`,
      );
    });
}

const questionFor = (store: string, deletes: boolean): string =>
  deletes
    ? `Leave the run, and delete ${store} with its key and ledger? This cannot be undone. [y/N] `
    : `Leave the run? The others continue without this peer, and ${store} is kept. [y/N] `;

/** Whether the peer of a folder has ever run as a member. */
async function wasMember(directory: string): Promise<boolean> {
  const { lastStatus } = await import('@murmuration/peer');
  return readStore(directory, (store) => lastStatus(store)?.status.role === 'member');
}
