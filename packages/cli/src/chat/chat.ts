/** Question and answer, until there is no question any more. */
import { randomUUID } from 'node:crypto';
import { FactError } from '@murmuration/base';
import type { NewestModel, ReadyModel } from '@murmuration/run';
import type { Prompt, Written } from '@murmuration/writer';
import { createFlowingText } from '../terminal/flowing-text.ts';
import type { LiveOutput } from '../terminal/live-view.ts';
import { partInWords } from '../words/part-in-words.ts';
import { createTalk } from './talk.ts';
import type { Turns } from './turns.ts';

export interface ChatInit {
  readonly model: NewestModel;
  readonly turns: Turns;
  /** What the model is told first. */
  readonly system?: string | undefined;
  readonly temperature: number;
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

export const modelInWords = (name: string, { part, round }: Pick<ReadyModel, 'part' | 'round'>): string =>
  part !== undefined
    ? `${name}, ${partInWords({ part, round })}`
    : round === undefined
      ? name
      : `${name}, round ${round}`;

/** Throws what the model and its writer throw; where somebody types, an error of one turn is only told. */
export async function chat({ model, turns, system, temperature, output, note }: ChatInit): Promise<void> {
  const answers = createFlowingText(output);
  let now = await model.newest();
  let talk = createTalk(now, system);
  /** What the user has written in this conversation, by which a model with parts chooses one. */
  let asked = '';
  /** The part that `/part` has named. */
  let named: string | undefined;

  /** Returns what was written unless it was stopped. */
  async function write(
    prompt: Prompt,
    signal: AbortSignal,
    onText: (piece: string) => void,
  ): Promise<Written | undefined> {
    let unfinished = '';
    function onReasoning(piece: string): void {
      const lines = (unfinished + piece).split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) if (line.trim() !== '') note(`thinking: ${line}`);
    }
    try {
      const how = {
        ...talk.limits,
        ...(now.tokenizer.separatesReasoning && { onReasoning }),
        temperature,
        seed: randomUUID(),
        signal,
        onText(piece: string): void {
          onReasoning('\n');
          onText(piece);
        },
      };
      return (await now.writer.write([prompt], how))[0];
    } catch (error) {
      if (signal.aborted) return undefined;
      throw error;
    } finally {
      onReasoning('\n');
    }
  }

  async function answer(text: string, signal: AbortSignal): Promise<void> {
    const [before, isFirst] = [now, asked === ''];
    asked = `${asked}\n${text}`.trim();
    now = await model.newest({ part: named, text: asked });
    const { part, round } = now;
    const isOther = round !== before.round || part !== before.part;
    if (part !== undefined && (isFirst || isOther)) note(partInWords({ part, round }));
    else if (isOther) note(`round ${round}`);
    const { prompt, forgotten } = talk.ask(text);
    if (forgotten > 0) note(`the context is full: dropped the first ${forgotten} turns`);
    let said = '';
    try {
      const written = await write(prompt, signal, (piece) => {
        said += piece;
        answers.write(piece);
      });
      if (written?.ending === 'length' && talk.hasTurns) {
        answers.end();
        note(`cut off after ${written.tokens} tokens`);
      }
    } finally {
      answers.end();
      talk.keep(said);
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
        talk = createTalk(now, system);
        asked = '';
        note('new conversation');
      },
    ],
    ['/round', () => note(modelInWords(model.name, now))],
    ['/help', () => [...(model.parts ? [partHelp] : []), ...help].forEach(note)],
  ]);

  if (!talk.hasTurns)
    note('This model has no chat template, so it continues your text. Enter an empty line to generate more.');
  for (;;) {
    const text = await turns.next();
    const word = text?.trim() ?? '/exit';
    if (text === undefined || word === '/exit') return;
    const command = commands.get(word);
    const partCommand = /^\/part(?:\s+(\S+))?$/.exec(word);
    if (command) command();
    else if (partCommand && model.parts) namePart(model.parts(), partCommand[1]);
    else if (turns.areTyped && /^\/\w*$/.test(word))
      note(`Unknown command ${word}. Use /new, /round, /help or /exit.`);
    else if (word !== '' || !talk.hasTurns)
      await turns
        .during((signal) => answer(text, signal))
        .catch((error: unknown) => {
          if (!turns.areTyped || !(error instanceof FactError)) throw error;
          note(error.message);
        });
  }
}
