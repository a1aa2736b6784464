/** Founds the run of `murmur train`: measures model and data, chooses the settings, and prints that plan. */
import { contextOf, isCheckpoint, readModelHeader, weightShapes } from '@murmuration/checkpoints';
import { describeTexts } from '@murmuration/run';
import type { Command } from 'commander';
import { settledDataPaths } from '../commands/data-paths.ts';
import { foundRun } from '../commands/init.ts';
import { resolveModel, resolveModelOptions, trainingUse } from '../commands/resolve-model.ts';
import type { TrainOptions } from '../commands/train.ts';
import { CliError } from '../errors.ts';
import { privateRounds, rank, roundsMax, seats } from './defaults.ts';
import { type DataSize, type ModelSize, planRun } from './plan.ts';
import { printPlan } from './print-plan.ts';

function sizeOf(path: string): ModelSize {
  if (!isCheckpoint(path))
    throw new CliError(
      `Cannot fine-tune ${path}: it is no Hugging Face model folder or GGUF file. For an ONNX file use \`murmur init --model\``,
      { code: 'bad-option' },
    );
  const header = readModelHeader(path);
  const shapes = weightShapes(header);
  return { shapes, width: Math.min(...(shapes[0] ?? [])), contextMax: contextOf(header) };
}

async function measure(
  paths: readonly string[],
  tokenizer: string,
  options: TrainOptions,
): Promise<DataSize> {
  const { documents, tokens } = await describeTexts({ paths, tokenizer, field: options.field });
  return documents > 1
    ? { conversations: documents, conversationTokens: tokens, longTokens: tokens / documents, textTokens: 0 }
    : { conversations: 0, conversationTokens: 0, longTokens: 0, textTokens: tokens };
}

/** Who takes part and for how long: friends with the link, until the run converges, unless the founder says otherwise. */
function termsOf(options: TrainOptions, given: Partial<TrainOptions>): Partial<TrainOptions> {
  const isTrusted = !options.strangers && options.quorum === 'crash';
  const isPrivate = Boolean(options.privacy || options.askPrivacy);
  const earlyStopping = isTrusted && !isPrivate && given.rounds === undefined;
  return {
    closed: !options.strangers,
    ...(isTrusted && { trusted: { earlyStopping }, ...seats }),
    ...(isPrivate && { rounds: privateRounds }),
    ...(earlyStopping && { rounds: roundsMax, schedule: 'constant' }),
    // The next step builds on what all have learned: worth more here than the time that a round takes to certify.
    overlap: 0,
  };
}

export async function foundPlanned(model: string, typed: TrainOptions, command: Command): Promise<void> {
  if (!typed.data)
    throw new CliError('There is nothing to train on. Pass your conversations or texts with --data FILE', {
      code: 'bad-option',
    });
  const paths = settledDataPaths(typed.data);
  const { path } = await resolveModel(
    model,
    trainingUse({ train: { kind: 'lora', rank: rank.usual }, ...typed }),
  );
  const options = await resolveModelOptions(typed);
  const given: Partial<TrainOptions> = Object.fromEntries(
    Object.entries(options).filter(([option]) => command.getOptionValueSource(option) === 'cli'),
  );
  const size = sizeOf(path);
  const data = await measure(paths, options.tokenizer ?? path, options);
  const plan = planRun({ model: size, data, secondsPerToken: 0.005, given });
  const chosen = { ...termsOf(options, given), ...plan.settings, ...given };
  const { founded } = await foundRun(
    { ...options, ...chosen, model: path },
    command,
    (option) => option in chosen,
  );
  printPlan({ run: founded.run, plan, data, memoryBytes: 0, json: options.json });
}
