import { policyOf, policyWords } from '@murmuration/run';
import type { Command } from 'commander';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface PolicyOptions extends StoreOptions {
  readonly example: boolean;
}

async function showPolicy({ store, json, example }: PolicyOptions): Promise<void> {
  if (example) {
    const { examplePolicy } = await import('@murmuration/peer');
    process.stdout.write(examplePolicy);
    return;
  }
  const report = await policyOf(store);
  if (json) {
    console.log(JSON.stringify(report));
    return;
  }
  const { policyInWords } = await policyWords();
  for (const line of policyInWords(report)) sayWrapped(line, line.startsWith('line ') ? 9 : 0);
}

export function addPolicy(program: Command): void {
  withJson(withStore(program.command('policy')))
    .description(
      'Show what policy.toml in the data directory allows: runs, models, privacy guarantees, hours and ' +
        'egress.',
    )
    .option('--example', 'print a commented example policy', false)
    .addHelpText(
      'after',
      `
Example:
  murmur policy --example > my-run/policy.toml

A running peer applies a change within seconds, and stops if the policy forbids
what it does. The egress log (\`murmur sent\`) records each change.`,
    )
    .action(showPolicy);
}
