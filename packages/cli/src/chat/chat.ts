/** Question and answer, until there is no question any more. */
import { FactError } from '@murmuration/base';
import type { Chat, ChatEvent } from '@murmuration/run';
import { createFlowingText } from '../terminal/flowing-text.ts';
import type { LiveOutput } from '../terminal/live-view.ts';
import { partInWords } from '../words/edition-in-words.ts';
import type { Turns } from './turns.ts';

export interface ChatInit {
  readonly conversation: Chat;
  readonly turns: Turns;
  /** Where answers go. */
  readonly output: LiveOutput;
  /** Prints what is no answer: notices, and the model's reasoning. */
  note(line: string): void;
}

const help = [
  '/new starts a new conversation.',
  '/round shows which round of the model is answering.',
  '/exit or Ctrl-D ends the chat.',
  'End a line with \\ to continue on the next one. Pasted lines are one turn.',
  'Ctrl-C stops an answer. Press it twice to end the chat.',
];

const partHelp =
  '/part NAME lets that part answer. /part alone returns to the first choice: by default, the part that fits.';

export const modelInWords = ({ name, part, round }: Chat['model']): string =>
  part !== undefined
    ? `${name}, ${partInWords({ part, round })}`
    : round === undefined
      ? name
      : `${name}, round ${round}`;

/** Throws what the model and its writer throw; where somebody types, an error of one turn is only told. */
export async function chat({ conversation, turns, output, note }: ChatInit): Promise<void> {
  const answers = createFlowingText(output);
  const { hasTemplate } = conversation.model;
  const hasParts = conversation.parts().length > 0;
  let unfinishedReasoning = '';
  /** The part that `/part` has named. */
  let named: string | undefined;

  function showReasoning(piece: string): void {
    const lines = (unfinishedReasoning + piece).split('\n');
    unfinishedReasoning = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '') note(`thinking: ${line}`);
  }

  function show(event: ChatEvent): void {
    showReasoning(event.kind === 'reasoning' ? event.text : '\n');
    if (event.kind === 'text') answers.write(event.text);
    else if (event.kind === 'dropped') note(`the context is full: dropped the first ${event.turns} turns`);
    else if (event.kind === 'model') {
      const { part, round } = event;
      note(part === undefined ? `round ${round}` : partInWords({ part, round }));
    } else if (event.kind === 'cut-off') {
      answers.end();
      note(`cut off after ${event.tokens} tokens`);
    }
  }

  async function answer(text: string, signal: AbortSignal): Promise<void> {
    try {
      await conversation.ask(text, { part: named, signal, onEvent: show });
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      showReasoning('\n');
      answers.end();
    }
  }

  function namePart(parts: readonly string[], name: string | undefined): void {
    if (name === undefined || parts.includes(name)) named = name;
    else note(`Unknown part ${name}. Choose from: ${parts.join(', ')}.`);
  }

  const commands = new Map([
    [
      '/new',
      () => {
        conversation.reset();
        note('new conversation');
      },
    ],
    ['/round', () => note(modelInWords(conversation.model))],
    ['/help', () => [...(hasParts ? [partHelp] : []), ...help].forEach(note)],
  ]);

  if (!hasTemplate)
    note('This model has no chat template, so it continues your text. Enter an empty line to generate more.');
  for (;;) {
    const text = await turns.next();
    const word = text?.trim() ?? '/exit';
    if (text === undefined || word === '/exit') return;
    const command = commands.get(word);
    const partCommand = /^\/part(?:\s+(\S+))?$/.exec(word);
    if (command) command();
    else if (partCommand && hasParts) namePart(conversation.parts(), partCommand[1]);
    else if (turns.areTyped && /^\/\w*$/.test(word))
      note(`Unknown command ${word}. Use /new, /round, /help or /exit.`);
    else if (word !== '' || !hasTemplate)
      await turns
        .during((signal) => answer(text, signal))
        .catch((error: unknown) => {
          if (!turns.areTyped || !(error instanceof FactError)) throw error;
          note(error.message);
        });
  }
}
