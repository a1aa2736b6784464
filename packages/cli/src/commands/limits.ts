/** `murmur limits`, `pause` and `resume`: what an owner allows a peer. */

import { isStatisticsOnly } from '@murmuration/base';
import { type LimitOptions, limitsChangeOf, limitsOf, peerOf, settingsOf } from '@murmuration/run';
import type { Command } from 'commander';
import { limitsInWords, pauseInWords } from '../words/limits-in-words.ts';
import { type StoreOptions, withJson, withLimitOptions, withStore } from './options.ts';

export function addLimits(program: Command): void {
  withLimitOptions(withJson(withStore(program.command('limits'))))
    .description("Show or change a peer's resource limits, and show their effect on training.")
    .addHelpText(
      'after',
      `
Examples:
  murmur limits --hours 20-7 --up 1MB/s
  murmur limits --hours none  # remove a limit

A running peer applies a change within a second.`,
    )
    .action(async ({ store, json, ...options }: LimitOptions & StoreOptions) => {
      const report = await limitsOf(store, limitsChangeOf(options));
      if (json) console.log(JSON.stringify(report));
      else for (const line of limitsInWords(report)) console.log(line);
    });
}

export function addPause(program: Command): void {
  withJson(withStore(program.command('pause')))
    .description('Pause training until `murmur resume`. The peer keeps voting and serving other peers.')
    .addHelpText(
      'after',
      `
Example:
  murmur pause --store my-run`,
    )
    .action(async ({ store, json }: StoreOptions) => {
      const report = await limitsOf(store, {}, true);
      // A peer that has not found its run yet can be paused, too.
      const run = await settingsOf(store).catch(() => undefined);
      if (json) console.log(JSON.stringify(report));
      else if (isStatisticsOnly(run))
        console.log('This run has no training to pause. Its sums continue until you stop the peer.');
      else for (const line of pauseInWords(report, run?.sites?.includes(peerOf(store)))) console.log(line);
    });
}

export function addResume(program: Command): void {
  withJson(withStore(program.command('resume')))
    .description('Resume training after `murmur pause`. To restart a stopped peer, use `murmur start`.')
    .addHelpText(
      'after',
      `
Example:
  murmur resume --store my-run`,
    )
    .action(async ({ store, json }: StoreOptions) => {
      const report = await limitsOf(store, {}, false);
      if (json) console.log(JSON.stringify(report));
      else for (const line of pauseInWords(report)) console.log(line);
    });
}
