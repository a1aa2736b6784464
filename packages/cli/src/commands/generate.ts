import { generate } from '@murmuration/run';
import type { Command } from 'commander';
import { whileSaying } from '../terminal/timed-line.ts';
import { type ModelOptions, withModel } from './newest-model.ts';
import { decimalNumber, wholeNumber, withJson } from './options.ts';
import { resolveModelOptions } from './resolve-model.ts';

interface GenerateOptions extends ModelOptions {
  readonly json: boolean;
  readonly prompt: string;
  readonly bytes: number;
  readonly temperature: number;
  readonly seed: string;
}

export function addGenerate(program: Command): void {
  withJson(withModel(program.command('generate')))
    .description('let the common model continue a prompt')
    .option('--prompt <text>', 'text to continue', '')
    .option('--bytes <count>', 'bytes to write', wholeNumber(1, 65_536), 200)
    .option('--temperature <value>', '0 takes the likeliest byte', decimalNumber(0, 10), 0.8)
    .option('--seed <text>', 'same seed, same text', 'murmuration')
    .action(async (typed: GenerateOptions) => {
      const { store, json, model, ...options } = await resolveModelOptions(typed, { kind: 'generation' });
      const text = await whileSaying('writing', () =>
        generate({ ...(model ? { file: model } : { directory: store }), ...options }),
      );
      console.log(json ? JSON.stringify({ prompt: options.prompt, text }) : options.prompt + text);
    });
}
