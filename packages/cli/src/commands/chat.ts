import { openChat } from '@murmuration/run';
import { type Command, InvalidArgumentError } from 'commander';
import { chat, modelInWords } from '../chat/chat.ts';
import { createGivenTurns, createPipedTurns } from '../chat/turns.ts';
import { createTypedTurns } from '../chat/typed-turns.ts';
import { printError } from '../print-error.ts';
import { printable } from '../words/text-width.ts';
import { type ModelOptions, openWith, withNewestModel } from './newest-model.ts';
import { decimalNumber } from './options.ts';

interface ChatOptions extends ModelOptions {
  readonly system?: string;
  readonly temperature: number;
  readonly once?: string;
}

/** Beside the answers, so that a pipe gets these alone. */
const note = (line: string): void => printError(printable(`— ${line}`));

async function talk({ system, temperature, once, ...options }: ChatOptions): Promise<void> {
  const conversation = await openWith(options, (choice) => openChat({ ...choice, system, temperature }));
  const isTyped = once === undefined && process.stdin.isTTY && process.stdout.isTTY;
  const [{ model }, parts] = [conversation, conversation.parts().join(', ')];
  const title = parts ? `${model.name}. /part NAME chooses who answers: ${parts}` : modelInWords(model);
  if (isTyped) note(`${title}. Ctrl-C stops an answer; /help lists the commands.`);
  const turns = isTyped
    ? createTypedTurns()
    : once === undefined
      ? createPipedTurns()
      : createGivenTurns([once]);
  try {
    await chat({ conversation, turns, output: process.stdout, note });
  } finally {
    turns.close();
    await conversation.close();
  }
}

function someText(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('The prompt is empty.');
  return text;
}

export function addChat(program: Command): void {
  withNewestModel(program.command('chat'))
    .description('Chat with the shared model as of the latest certified round, or with another model.')
    .option('--system <text>', 'system prompt')
    .option('--temperature <value>', 'sampling temperature; 0 is greedy decoding', decimalNumber(0, 10), 0.8)
    .option('--once <text>', 'print the answer to this prompt and exit', someText)
    .addHelpText(
      'after',
      `
Examples:
  murmur chat --store my-run
  murmur chat --model SmolLM2-135M-Instruct.gguf --once 'What is a flock?'
  murmur chat --store my-run < questions.txt  # each line is a turn`,
    )
    .action(talk);
}
