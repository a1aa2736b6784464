import type { Command } from 'commander';
import { savedOptionsNote, withAdvancedPeerOptions, withCommonPeerOptions } from '../commands/options.ts';
import { settingOption } from '../commands/setting-options.ts';
import { classNames } from '../commands/setting-parsers.ts';
import { withPatience } from '../commands/start.ts';
import { addRunOptions, runGroup } from './run-options.ts';

/** Options of `init` that `train` lists, with what it does without them. */
const listed: Readonly<Record<string, string>> = {
  name: "name of the run (default: the model's name)",
  classes:
    "class names of a classifier, such as benign,malignant, or 'fever|cough' if a record can have several",
  pixelRange: "window for 16-bit and float images, such as -160,240 (default: each image's range)",
  classWeights: 'loss weights for rare classes: by name, such as sick=9, or balanced',
  train: 'parameters to train: lora, lora:r=16,targets=PATTERN,…, names:PATTERN,… or all',
  thinking: 'whether a reasoning model thinks before it answers',
  width: 'without a model: hidden size of the transformer',
  layers: 'without a model: number of its layers',
  heads: 'without a model: number of its attention heads',
  parts:
    "without a model: share of a peer's parameters, such as 60%, that are its own part; only the trunk is shared",
  context: 'context length: maximum tokens per sample',
  batch: 'samples per step',
  learningRate: 'peak learning rate',
  k: 'top-k sparsification: values sent per chunk of 4,096 on a fast connection',
  weights: 'aggregation weights of peers; classifiers and regressions default to samples, as in FedAvg',
  rounds: 'train for this many rounds, without early stopping',
  minRound: 'with --pool: the shortest round, in which volunteers download and train',
  anonymousShare: 'with --pool: the most that uninvited volunteers weigh together (default: 0.2)',
};

/** The model is an argument, and decides the others. */
const ofOtherModels = 'model samples tokens targets mode'.split(' ');

/** `--classes 'A|B'` and a repeated `--label` are the request's `multiLabel` and `labels`. */
function addSeveralLabels(command: Command): void {
  const columns = new Set<string>();
  command.on('option:label', (column: string) => {
    if (columns.add(column).size > 1) command.setOptionValueWithSource('labels', [...columns], 'cli');
  });
  command.options
    .find(({ long }) => long === '--classes')
    ?.argParser((text) => {
      const isList = text.includes('|') && !text.includes(',');
      if (isList) command.setOptionValueWithSource('multiLabel', true, 'cli');
      return classNames(isList ? text.replaceAll('|', ',') : text);
    });
}

export function addTrain(program: Command): void {
  const command = withCommonPeerOptions(program.command('train'))
    .argument(
      '[model]',
      'a Hugging Face name, a model folder, or a GGUF or ONNX file; omit it to train a small model from scratch, or to resume',
    )
    .description(
      'Fine-tune a language model or train one from scratch, or train a classifier or a regression on a table, text or images. ' +
        'Prints a link with which others join and train on their own data.',
    )
    .showHelpAfterError('(as in `murmur train MODEL --data FILE`; see --help)')
    .addHelpText(
      'after',
      `
Examples:
  murmur train HuggingFaceTB/SmolLM2-135M-Instruct --data ~/notes
  murmur join LINK --data their-chats.jsonl  # each friend
  murmur chat

  # conversations whose voice should show in every answer
  murmur train Qwen/Qwen3-0.6B --data my-chats.jsonl --replay 0
  # a small language model, from scratch
  murmur train --data texts/
  # the same with a shared trunk, and a part for each peer's language
  murmur train --data texts/ --parts 60%
  # a public run: anybody can volunteer, and this peer hosts 64 at a time
  murmur train --data texts/ --pool 64
  # a table: classifier or regression
  murmur train --data cohort.csv --label outcome
  # time to event: the risk of death within five years
  murmur train --data cohort.csv --label died --duration days --horizon 1825
  # a coordinator without data, which waits for three sites
  murmur train --observer --schema example.csv --label outcome --min-peers 3
  # secure aggregation: nobody sees one site's gradients or statistics
  murmur train --observer --schema example.csv --label died --sites sites.txt
  # a text classifier
  murmur train distilbert/distilbert-base-uncased --data notes.csv --label topic
  # images, one folder per class: a small CNN, or your own model
  murmur train --data scans/
  murmur train resnet18.onnx --data scans/

Anyone with the link can train and read the model. Without --pool, share it only
with people you trust; early stopping then ends training when no peer's
validation loss improves, and training resumes when a friend joins. Run the
command again to resume after Ctrl-C.

${savedOptionsNote}`,
    );
  for (const name of ['label', 'schema', 'duration', 'horizon'] as const)
    command.addOption(settingOption(name).helpGroup(runGroup));
  addRunOptions(command, { listed, without: ofOtherModels });
  addSeveralLabels(command);
  command.options.find(({ long }) => long === '--weights')?.choices(['samples', 'equal', 'text']);
  withPatience(withAdvancedPeerOptions(command)).action(async (model: string | undefined) => {
    const { runTraining } = await import('./train.ts');
    await runTraining(command, { model });
  });
}
