import type { Tie } from '@murmuration/graph';
import type { Command } from 'commander';
import { settingOption } from './setting-options.ts';

/** Options of every command that makes a training model of an ONNX file. */
export function withTrainingOptions(command: Command): Command {
  for (const name of ['train', 'samples', 'loss', 'mode', 'tokenizer', 'tokens', 'targets', 'tying'] as const)
    command.addOption(settingOption(name));
  return command;
}

/** What is said of each weight that is one with another. */
export const tieText = ({ head, embedding }: Tie): string => `tied: ${head} = ${embedding}`;
