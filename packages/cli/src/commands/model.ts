import { availableParallelism } from 'node:os';
import { type Command, InvalidArgumentError } from 'commander';
import { checkModel } from './model-check.ts';
import { showModel } from './model-show.ts';
import { collect, decimalNumber, wholeNumber, withJson } from './options.ts';
import { withTrainingOptions } from './training-options.ts';

/** For commander: `name=count`, collected into a record. */
function collectSize(text: string, earlier: Readonly<Record<string, number>> = {}): Record<string, number> {
  const [name = '', count = ''] = text.split('=');
  if (name === '') throw new InvalidArgumentError(`expected NAME=COUNT, got ${JSON.stringify(text)}`);
  return { ...earlier, [name]: wholeNumber(1, 65_536)(count) };
}

export function addModel(program: Command): void {
  const model = program.command('model').description('inspect a model before it is trained or shared');
  withJson(withTrainingOptions(model.command('show')))
    .argument('<file>', 'a Hugging Face name or folder, a GGUF file, or an ONNX file')
    .description('inputs, outputs, operators, and what would train')
    .action(showModel);
  withJson(withTrainingOptions(model.command('check')))
    .argument('<file>', 'a Hugging Face name or folder, a GGUF file, or an ONNX file')
    .description('gradients against finite differences, operators without a rule, memory and time of a step')
    .option('--batch <count>', 'samples of the step', wholeNumber(1, 65_536), 2)
    .option(
      '--context <tokens>',
      'tokens per sample, and size of other symbolic dimensions',
      wholeNumber(1, 65_536),
      32,
    )
    .option('--size <name=count>', 'size of one symbolic dimension; may be repeated', collectSize)
    .option('--threads <count>', 'threads', wholeNumber(1, 256), availableParallelism())
    .option(
      '-d, --data <path>',
      'samples as a run would train on, which show more than made-up ones; may be repeated',
      collect,
    )
    .option(
      '--thorough',
      'check the gradient of each weight by itself, however long it takes; otherwise the check of a large model ' +
        'ends within about a minute, and says which weights it has only checked together with others',
      false,
    )
    .option(
      '--time-limit <seconds>',
      'the check ends after this long (default: 1800)',
      decimalNumber(1, 86_400),
    )
    .addHelpText(
      'after',
      `
Example:
  murmur model show resnet18.onnx --loss cross-entropy
  murmur model check gpt2/model.onnx --samples text --tokenizer gpt2 --loss cross-entropy

Exit code 1: a gradient is wrong, an operator on the way to the loss has none, or the check came to no end.`,
    )
    .action(checkModel);
}
