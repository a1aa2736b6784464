import type { Command } from 'commander';
import { CliError } from '../errors.ts';
import { hasSimulator } from '../has-simulator.ts';
import { withJson } from './options.ts';
import type { SimulateOptions } from './run-simulation.ts';

export function addSimulate(program: Command): void {
  withJson(program.command('simulate', { hidden: !hasSimulator() }))
    .description('Run a scenario with many simulated peers in virtual time, and draw its timeline.')
    .argument('[scenario]', 'a name from --list, a JSON file with a scenario, or inline JSON')
    .option('--seed <seed>', 'random seed (default: 0)')
    .option('--list', 'list the built-in scenarios', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur simulate --list
  murmur simulate '{"members": 5}' --seed 3`,
    )
    .action(async (name: string | undefined, options: SimulateOptions) => {
      const { runSimulation } = await import('./run-simulation.ts').catch(explainMissing);
      runSimulation(name, options);
    });
}

function explainMissing(cause: NodeJS.ErrnoException): never {
  if (cause.code !== 'ERR_MODULE_NOT_FOUND') throw cause;
  throw new CliError(
    'The installed murmur has no simulator. In a clone of Murmuration, run: npm run murmur -- simulate',
    { code: 'not-installed' },
    { cause },
  );
}
