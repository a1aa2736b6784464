import { availableParallelism } from 'node:os';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { checkModel } from './model-check.ts';
import { showModel } from './model-show.ts';
import { collect, decimalNumber, wholeNumber, withJson } from './options.ts';
import { withTrainingOptions } from './training-options.ts';

/** For commander: `name=count`, collected into a record. */
function collectSize(text: string, earlier: Readonly<Record<string, number>> = {}): Record<string, number> {
  const [name = '', count = ''] = text.split('=');
  if (name === '') throw new InvalidArgumentError('Expected NAME=COUNT.');
  return { ...earlier, [name]: wholeNumber(1, 65_536)(count) };
}

export function addModel(program: Command): void {
  const model = program
    .command('model')
    .description('Inspect a model before you train or share it.')
    .addHelpText(
      'after',
      `
Example:
  murmur model show HuggingFaceTB/SmolLM2-135M-Instruct --train lora`,
    );
  withJson(withTrainingOptions(model.command('show')))
    .argument('<file>', 'a Hugging Face name or folder, a GGUF file, or an ONNX file')
    .summary('list inputs, outputs, operators and trainable parameters')
    .description("List a model's inputs, outputs, operators and trainable parameters.")
    .addHelpText(
      'after',
      `
Example:
  murmur model show resnet18.onnx --loss cross-entropy`,
    )
    .action(showModel);
  withJson(withTrainingOptions(model.command('check')))
    .argument('<file>', 'a Hugging Face name or folder, a GGUF file, or an ONNX file')
    .summary('check gradients, and measure the memory and time of a step')
    .description(
      "Check a model's gradients against finite differences, list operators without a gradient rule, " +
        'and measure the memory and time of a training step.',
    )
    .option('--batch <count>', 'samples per step', wholeNumber(1, 65_536), 2)
    .option(
      '--context <tokens>',
      'tokens per sample, and the size of other symbolic dimensions',
      wholeNumber(1, 65_536),
      32,
    )
    .option('--size <name=count>', 'size of one symbolic dimension; repeatable', collectSize)
    .addOption(
      new Option('--threads <count>', 'CPU threads')
        .argParser(wholeNumber(1, 256))
        .default(availableParallelism(), 'all cores'),
    )
    .option(
      '-d, --data <path>',
      'check on these training samples, which reveal more than synthetic ones; repeatable',
      collect,
    )
    .option(
      '--thorough',
      'check each weight tensor separately, even if that takes long (default: stop after about a ' +
        'minute, and list the tensors that were only checked in groups)',
      false,
    )
    .option(
      '--time-limit <seconds>',
      'stop the check after this time (default: 1800)',
      decimalNumber(1, 86_400),
    )
    .addHelpText(
      'after',
      `
Example:
  murmur model check gpt2/model.onnx --samples text --tokenizer gpt2 \\
    --loss cross-entropy

The exit code is 1 if a gradient is wrong, an operator on the path to the loss
has no gradient rule, or the check did not finish.`,
    )
    .action(checkModel);
}
