import { limitsOf } from '@murmuration/run';
import type { Command } from 'commander';
import { type LimitOptions, limitsChangeOf } from '../words/limits-from-words.ts';
import { limitsInWords } from '../words/limits-in-words.ts';
import { withJson, withLimitOptions, withStore } from './options.ts';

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
    .action(async ({ store, json, ...options }: LimitOptions & { store: string; json: boolean }) => {
      const report = await limitsOf(store, limitsChangeOf(options));
      if (json) console.log(JSON.stringify(report));
      else for (const line of limitsInWords(report)) console.log(line);
    });
}
