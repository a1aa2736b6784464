import { restore } from '@murmuration/run';
import type { Command } from 'commander';
import { untilInterrupted } from '../terminal/signals.ts';
import { whileSaying } from '../terminal/timed-line.ts';
import { restoredInWords } from '../words/backup-in-words.ts';
import { withJson, withStore } from './options.ts';

interface RestoreCommandOptions {
  readonly store: string;
  readonly json: boolean;
}

export function addRestore(program: Command): void {
  withJson(withStore(program.command('restore')))
    .argument('<file>', 'backup file written by `murmur backup`')
    .description('Restore a peer from a backup. --store must name a new or empty directory.')
    .addHelpText(
      'after',
      `
Example:
  murmur restore peer.murmur --store my-run

The restored peer is a copy: never run it alongside the original. A truncated or
modified backup is rejected, and nothing is left behind.`,
    )
    .action(async (file: string, { store: directory, json }: RestoreCommandOptions) => {
      await untilInterrupted(async (signal) => {
        const facts = await whileSaying(`reading ${file}`, () => restore({ file, directory, signal }));
        console.log(json ? JSON.stringify({ directory, ...facts }) : restoredInWords(directory, facts));
      });
    });
}
