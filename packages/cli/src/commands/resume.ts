import { limitsOf } from '@murmuration/run';
import type { Command } from 'commander';
import { pauseInWords } from '../words/limits-in-words.ts';
import { withJson, withStore } from './options.ts';

export function addResume(program: Command): void {
  withJson(withStore(program.command('resume')))
    .description('Resume training after `murmur pause`. To restart a stopped peer, use `murmur start`.')
    .addHelpText(
      'after',
      `
Example:
  murmur resume --store my-run`,
    )
    .action(async ({ store, json }: { store: string; json: boolean }) => {
      const report = await limitsOf(store, {}, false);
      if (json) console.log(JSON.stringify(report));
      else for (const line of pauseInWords(report)) console.log(line);
    });
}
