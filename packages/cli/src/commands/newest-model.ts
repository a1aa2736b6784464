import { type ChatOptions, type NewestModel, openChosenModel } from '@murmuration/run';
import type { Command } from 'commander';
import { createPreparationView, downloadModels } from '../terminal/preparation-view.ts';
import { whileSaying } from '../terminal/timed-line.ts';
import { partOption, wholeNumber, withBest, withStore } from './options.ts';
import { havePersonal, type PersonalChoice, personalOption } from './personal-option.ts';

/** Which model writes: that of a folder, or of a file. */
export const withModel = (command: Command): Command =>
  withBest(withStore(command))
    .option(
      '--model <file>',
      'use this model instead: a Hugging Face name (owner/name) or folder, a GGUF file, or the output ' +
        'of `murmur export`',
    )
    .addOption(personalOption())
    .addOption(partOption('the one with the lowest loss on the prompt'))
    .option(
      '--exact',
      'use the weights unchanged (default: quantize large models to 8 bits, which is faster)',
    );

/** Options of commands that let a model write while it may still learn. */
export const withNewestModel = (command: Command): Command =>
  withModel(command).option(
    '--threads <count>',
    'CPU threads (default: half of the cores)',
    wholeNumber(1, 256),
  );

export interface ModelOptions extends PersonalChoice {
  readonly model?: string;
  readonly best: boolean;
  readonly round?: number;
  readonly exact?: boolean;
  readonly part?: string;
}

/** Large models take a while, in which a terminal shows what is going on. */
export async function openWith<Opened>(
  options: ModelOptions,
  open: (choice: ChatOptions) => Promise<Opened>,
): Promise<Opened> {
  await havePersonal(options);
  const { store: directory, ...choice } = await downloadModels(options, { kind: 'generation' });
  const { onProgress } = createPreparationView().following;
  return whileSaying('loading the model', () =>
    open({ ...choice, directory, staysOnline: true, onProgress }),
  );
}

export const openModel = (options: ModelOptions): Promise<NewestModel> => openWith(options, openChosenModel);
