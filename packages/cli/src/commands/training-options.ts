import type { Tie } from '@murmuration/autodiff';
import { sampleKindNames } from '@murmuration/base';
import { type Command, Option } from 'commander';
import { parseLoss, parseTrainable } from './training-specs.ts';

export const trainOption = (): Option =>
  new Option(
    '--train <what>',
    'parameters to train: lora (LoRA of rank 8 on all matrices), lora:r=16,targets=PATTERN,…, ' +
      'names:PATTERN,… or all (default: all)',
  ).argParser(parseTrainable);

/** How a model file is trained, apart from `--train`. */
export const withModelFileOptions = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--samples <kind>',
        'kind of training data (default: text for a Hugging Face or GGUF model, otherwise arrays)',
      ).choices(sampleKindNames),
    )
    .option(
      '--loss <loss>',
      'loss function: cross-entropy, mse or bce, with optional settings ' +
        '(cross-entropy:smoothing=0.1,mask; also ignore=, axis=, output=), or output[:NAME] for a loss ' +
        'that the model computes (default for ONNX: its scalar output)',
      parseLoss,
    )
    .addOption(
      new Option(
        '--mode <mode>',
        'mode of dropout and batch normalization during training (default: as-exported)',
      ).choices(['as-exported', 'training', 'inference']),
    )
    .option(
      '--tokenizer <path>',
      'tokenizer for text: a tokenizer.json, its folder, a Hugging Face name, or bytes; also for a ' +
        'transformer trained from scratch',
    )
    .option('--tokens <input>', 'with --samples text: name of the input for the token ids')
    .option('--targets <input>', 'with --samples text: name of the input for the next-token labels, if any')
    .option(
      '--no-tying',
      'disable weight tying: keep an output head that equals the embedding as a separate weight',
    );

/** Options of every command that makes a training model of an ONNX file. */
export const withTrainingOptions = (command: Command): Command =>
  withModelFileOptions(command.addOption(trainOption()));

/** What is said of each weight that is one with another. */
export const tieText = ({ head, embedding }: Tie): string => `tied: ${head} = ${embedding}`;
