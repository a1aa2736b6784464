import { type Extension, extend } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import type { Command } from 'commander';
import { extensionInWords } from '../words/extension-in-words.ts';
import { wholeNumber, withJson, withStore } from './options.ts';

interface ExtendCommandOptions {
  readonly store: string;
  readonly json: boolean;
  readonly rounds: number;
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
