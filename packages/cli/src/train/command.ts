import { Command } from 'commander';
import { type InitOptions, withInitOptions } from '../commands/init-options.ts';
import { type PeerOptions, withPeerOptions } from '../commands/options.ts';
import { withPatience } from '../commands/start.ts';

/** Options of `init` that `train` lists, with what it does without them. */
const listed: Readonly<Record<string, string>> = {
  name: "what people call the run (default: the model's name)",
  train: 'what trains: lora, lora:r=16,targets=PATTERN,…, names:PATTERN,… or all',
  context: 'most tokens of a sample',
  batch: 'samples per step',
  learningRate: 'peak learning rate',
  k: 'values sent of every 4,096 (top-k)',
  rounds: 'train for so many rounds, without early stopping',
};

/** An open model decides these. */
const ofOtherModels = 'model width layers heads vocabulary texts samples tokens targets mode'.split(' ');

/** The options of `init` that a peer lacks. */
function runOptionsOf(command: Command): Command['options'] {
  const taken = new Set([...command.options.map((option) => option.attributeName()), ...ofOtherModels]);
  return withInitOptions(new Command()).options.filter((option) => !taken.has(option.attributeName()));
}

export type TrainOptions = InitOptions & PeerOptions;

export function addTrain(program: Command): void {
  const command = withPatience(withPeerOptions(program.command('train')))
    .argument('[model]', 'a Hugging Face name, a model folder or a GGUF file; not needed to resume')
    .description('fine-tune an open model on your data, and print a link for friends to join with theirs')
    .showHelpAfterError('(as in `murmur train MODEL --data FILE`; see --help)')
    .addHelpText(
      'after',
      `
Example:
  murmur train HuggingFaceTB/SmolLM2-135M-Instruct --data my-chats.jsonl
  murmur join LINK --data their-chats.jsonl        each friend
  murmur chat

Whoever has the link counts equally and can read the model: give it only to
people you trust. Training stops when no peer's validation loss improves, and
resumes when a friend joins. Run the command again to resume after Ctrl-C.
The other options of \`murmur init\` for a model from a file work here, too.`,
    );
  const runOptions = runOptionsOf(command);
  for (const option of runOptions) {
    const description = listed[option.attributeName()];
    option.helpGroup('Settings of a new run (default: chosen from model and data):').hideHelp(!description);
    command.addOption(option);
    // Commander has taken the value, which is `init`'s, and would show it.
    Object.assign(option, { description, defaultValue: undefined });
  }
  command.action(async (model: string | undefined, options: TrainOptions) => {
    const { train } = await import('./train.ts');
    const settings = runOptions.filter(
      (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
    );
    await train(model, options, { command, settings });
  });
}
