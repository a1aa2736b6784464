import { generateWith } from '@murmuration/run';
import type { Command } from 'commander';
import { whileSaying } from '../terminal/timed-line.ts';
import { partInWords } from '../words/edition-in-words.ts';
import { type ModelOptions, openModel, withModel } from './newest-model.ts';
import { decimalNumber, wholeNumber, withJson } from './options.ts';

interface GenerateOptions extends ModelOptions {
  readonly json: boolean;
  readonly prompt: string;
  readonly bytes: number;
  readonly temperature: number;
  readonly seed: string;
}

export function addGenerate(program: Command): void {
  withJson(withModel(program.command('generate')))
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
    .action(async (options: GenerateOptions) => {
      const { json, prompt } = options;
      const model = await openModel({ ...options, threads: 1 });
      const { text, part } = await whileSaying('generating', () => generateWith(model, options)).finally(() =>
        model.close(),
      );
      if (part !== undefined && !json) console.error(`— ${partInWords({ part })}`);
      console.log(json ? JSON.stringify({ prompt, text, part }) : prompt + text);
    });
}
