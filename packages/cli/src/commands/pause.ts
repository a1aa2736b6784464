import { isStatisticsOnly } from '@murmuration/base';
import { limitsOf, peerOf, settingsOf } from '@murmuration/run';
import type { Command } from 'commander';
import { pauseInWords } from '../words/limits-in-words.ts';
import { withJson, withStore } from './options.ts';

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
      // A peer that has not found its run yet can be paused, too.
      const run = await settingsOf(store).catch(() => undefined);
      if (json) console.log(JSON.stringify(report));
      else if (isStatisticsOnly(run))
        console.log('This run has no training to pause. Its sums continue until you stop the peer.');
      else for (const line of pauseInWords(report, run?.sites?.includes(peerOf(store)))) console.log(line);
    });
}
