import { limitsOf, peerOf, settingsOf } from '@murmuration/run';
import type { Command } from 'commander';
import { pauseInWords } from '../words/limits-in-words.ts';
import { withJson, withStore } from './options.ts';

/** A peer that has not found its run yet can be paused, too. */
const isSite = (store: string): Promise<boolean> =>
  settingsOf(store).then(
    ({ sites }) => sites?.includes(peerOf(store)) ?? false,
    () => false,
  );

export function addPause(program: Command): void {
  withJson(withStore(program.command('pause')))
    .description('Pause training until `murmur resume`. The peer keeps voting and serving other peers.')
    .addHelpText(
      'after',
      `
Example:
  murmur pause --store my-run`,
    )
    .action(async ({ store, json }: { store: string; json: boolean }) => {
      const report = await limitsOf(store, {}, true);
      if (json) console.log(JSON.stringify(report));
      else for (const line of pauseInWords(report, await isSite(store))) console.log(line);
    });
}
