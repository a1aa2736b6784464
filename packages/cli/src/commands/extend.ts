import { type Extension, extend } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { formatShare } from '@murmuration/system/command';
import type { Command } from 'commander';
import { sendingInWords } from '../words/amendment-in-words.ts';
import { type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';

interface ExtendCommandOptions extends StoreOptions {
  readonly rounds: number;
}

/** What comes of a founder's wish, and what is still to be done for it. */
function extensionInWords(
  { rounds, before, round, founders, needed, floor }: Extension,
  isRunning: boolean,
): string[] {
  const missing = needed - founders.length;
  const isOver = round >= before;
  return [
    missing > 0
      ? `${founders.length} of ${needed} founders have agreed to end the run at round ${rounds}: ${missing} more must run \`murmur extend --rounds ${rounds}\``
      : `the run ${isOver ? 'resumes and ends' : 'ends'} at round ${rounds} instead of ${before}, as soon as a block includes the change`,
    sendingInWords(isRunning),
    ...(floor
      ? [
          `from round ${floor.fromRound} on the learning rate stays at its floor, ${formatShare(floor.share)} of its peak`,
        ]
      : []),
  ];
}

export function addExtend(program: Command): void {
  withJson(withStore(program.command('extend')))
    .description('Change the last round of the run, before or after the run has ended. For founders only.')
    .requiredOption(
      '--rounds <count>',
      'new last round; a lower number than before shortens the run',
      wholeNumber(1, 2 ** 31),
    )
    .addHelpText(
      'after',
      `
Example:
  murmur extend --store my-run --rounds 20000

Works while this peer is running, and the peer notifies the others. The change
needs as many founders as an invitation does: each runs this command on its own
data directory. A run that has ended resumes once enough members are online.`,
    )
    .action(async ({ store, json, rounds }: ExtendCommandOptions) => {
      const asked: Extension = await extend({ directory: store, rounds });
      const isRunning = processUsing(store) !== undefined;
      if (json) console.log(JSON.stringify({ ...asked, isRunning }));
      else for (const line of extensionInWords(asked, isRunning)) console.log(line);
    });
}
