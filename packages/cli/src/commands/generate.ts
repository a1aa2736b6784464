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
    .summary('generate text from a prompt')
    .description('Generate text that continues a prompt, with the shared model or another model.')
    .option('--prompt <text>', 'prompt to continue', '')
    .option('--bytes <count>', 'length of the generated text, in bytes', wholeNumber(1, 65_536), 200)
    .option('--temperature <value>', 'sampling temperature; 0 is greedy decoding', decimalNumber(0, 10), 0.8)
    .option('--seed <text>', 'sampling seed; the same seed gives the same text', 'murmuration')
    .addHelpText(
      'after',
      `
Example:
  murmur generate --store my-run --prompt 'Once upon a time' --bytes 400`,
    )
    .action(async (typed: GenerateOptions) => {
      const { store, json, model, ...options } = await resolveModelOptions(typed, { kind: 'generation' });
      const text = await whileSaying('generating', () =>
        generate({ ...(model ? { file: model } : { directory: store }), ...options }),
      );
      console.log(json ? JSON.stringify({ prompt: options.prompt, text }) : options.prompt + text);
    });
}
