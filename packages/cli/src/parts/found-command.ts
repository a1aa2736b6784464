import { problemOfPartName } from '@murmuration/base';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { savedOptionsNote, withAdvancedPeerOptions, withCommonPeerOptions } from '../commands/options.ts';
import { withPatience } from '../commands/start.ts';
import { addRunOptions, runGroup } from '../train/run-options.ts';

const listed: Readonly<Record<string, string>> = {
  frozenBits: "with a new trunk: bits of the trunk's matrices (default: 8, or 4 if a GGUF file has no more)",
  context: 'context length: maximum tokens per sample',
  batch: 'samples per step',
  learningRate: 'peak learning rate',
  rounds: 'train for this many rounds, without early stopping',
};

/** The trunk decides these. */
const without = [
  'model',
  'name',
  'train',
  'samples',
  'loss',
  'tokens',
  'targets',
  'mode',
  'tying',
  'thinking',
  'width',
  'layers',
  'heads',
  'parts',
  'vocabulary',
  'texts',
  'classes',
  'classWeights',
  'pixelRange',
];

function partName(text: string): string {
  const problem = problemOfPartName(text);
  if (problem) throw new InvalidArgumentError(`${problem.replace(/^e/, 'E')}.`);
  return text;
}

const factors: Readonly<Record<string, number>> = { '': 1, k: 1e3, m: 1e6, b: 1e9 };

function parameterCount(text: string): number {
  const [, count = '', unit = ''] = /^(\d+(?:\.\d+)?) ?([kmb]?)$/i.exec(text) ?? [];
  const parameters = Number(count) * (factors[unit.toLowerCase()] ?? 0);
  if (parameters >= 1) return parameters;
  throw new InvalidArgumentError('Expected a number of parameters, such as 500k or 25M.');
}

export function addFound(part: Command): void {
  const command = withCommonPeerOptions(
    part
      .command('found')
      .option('--name <name>', 'name of the part, such as wolof; all who use the model see it', partName),
  )
    .argument(
      '[model]',
      "the link of a model with parts; or a Hugging Face name, a model folder or a GGUF file, which becomes a new model's " +
        'trunk; omit it to resume, or if the data directory knows the model',
    )
    .summary('create a part, train it, and print its link')
    .description(
      'Create a part and train it on your own data. Prints the link of the part, with which others join its training, ' +
        'and the link of the model, with which others use it and found their own parts.',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur part found HuggingFaceTB/SmolLM2-135M-Instruct --name wolof -d texts/
  murmur part found murmur1… --name breton --data skridou/
  murmur part found --from trunk-run --name hindi --data lekh/ --store hindi

The part stays among its peers until you run \`murmur part offer\`. Most options
of \`murmur train\` also work here: see \`murmur help part found --all\`.

${savedOptionsNote}`,
    );
  const from = new Option(
    '--from <directory>',
    "begin with the part that this peer of `murmur train --parts` has trained; without a link, that run's trunk is frozen for a new model",
  ).conflicts(['size', 'tokenizer']);
  command.addOption(from.helpGroup(runGroup));
  const size = new Option(
    '--size <parameters>',
    "with a new trunk: size of each of its parts, such as 25M (default: 2% of the trunk's)",
  ).argParser(parameterCount);
  command.addOption(size.helpGroup(runGroup));
  addRunOptions(command, { listed, without });
  withPatience(withAdvancedPeerOptions(command)).action(
    async (model: string | undefined, { from, size }: { readonly from?: string; readonly size?: number }) => {
      const { runTraining } = await import('../train/train.ts');
      await runTraining(command, {
        model,
        part: { ...(from !== undefined && { from }), ...(size && { size }) },
      });
    },
  );
}
