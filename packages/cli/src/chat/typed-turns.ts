/**
 * What somebody types, with editing and history. Several lines are one turn where each but the last ends with `\`, and
 * where they are pasted together. What is typed during an answer shows when that has ended.
 */
import { createInterface, type Key } from 'node:readline';
import { Writable } from 'node:stream';
import { printableLines } from '../words/text-width.ts';
import type { Turns } from './turns.ts';

interface Terminal {
  readonly input?: NodeJS.ReadableStream;
  readonly output?: NodeJS.WritableStream & { readonly columns?: number };
}

const [firstPrompt, nextPrompt] = ['> ', '… '];
/** Terminals then say where pasted text begins and ends. */
const [marksPastes, marksNoPastes] = ['\u001b[?2004h', '\u001b[?2004l'];

/** The terminal, as the editor of lines sees it: closed while the model writes. */
class Gate extends Writable {
  readonly #output: NonNullable<Terminal['output']>;
  isOpen = false;

  constructor(output: NonNullable<Terminal['output']>) {
    super({ decodeStrings: false });
    this.#output = output;
    output.on('resize', () => this.emit('resize'));
  }

  get columns(): number {
    return this.#output.columns ?? 80;
  }

  override _write(text: string, _: BufferEncoding, done: () => void): void {
    if (this.isOpen) this.#output.write(text);
    done();
  }
}

export function createTypedTurns({ input = process.stdin, output = process.stdout }: Terminal = {}): Turns {
  const gate = new Gate(output);
  const editor = createInterface({ input, output: gate, terminal: true, prompt: firstPrompt });
  /** Of the turn that is being typed, and turns that nobody has taken yet. */
  let lines: string[] = [];
  const ready: string[] = [];
  let take: ((turn: string | undefined) => void) | undefined;
  let answer: AbortController | undefined;
  let isPasting = false;
  let isClosed = false;
  /** Ctrl-C since something was typed. */
  let interrupts = 0;

  function hand(turn: string | undefined): void {
    gate.isOpen = false;
    take?.(turn);
    take = undefined;
  }

  function addLine(line: string): void {
    const goesOn = isPasting || line.endsWith('\\');
    lines.push(isPasting || !goesOn ? line : line.slice(0, -1));
    editor.setPrompt(goesOn ? nextPrompt : firstPrompt);
    if (goesOn) editor.prompt();
    else {
      const turn = lines.join('\n');
      lines = [];
      if (take) hand(turn);
      else ready.push(turn);
    }
  }

  function interrupt(): void {
    interrupts++;
    ready.length = 0;
    answer?.abort();
    if (interrupts > 1) editor.close();
    else if (take) clear();
  }

  /** Lets whoever types begin the turn again. */
  function clear(): void {
    lines = [];
    editor.write(null, { ctrl: true, name: 'e' });
    editor.write(null, { ctrl: true, name: 'u' });
    gate.write('\nPress Ctrl-C again to end the chat\n');
    editor.setPrompt(firstPrompt);
    editor.prompt();
  }

  output.write(marksPastes);
  input.on('keypress', (_: unknown, { name, ctrl }: Key) => {
    if (!(ctrl && name === 'c')) interrupts = 0;
    if (name === 'paste-start') isPasting = true;
    if (name === 'paste-end') isPasting = false;
  });
  editor.on('line', addLine);
  editor.on('SIGINT', interrupt);
  editor.on('close', () => {
    isClosed = true;
    output.write(`${marksNoPastes}${take ? '\n' : ''}`);
    answer?.abort();
    hand(undefined);
  });

  return {
    areTyped: true,
    async next() {
      const turn = ready.shift();
      if (turn !== undefined) {
        output.write(`${firstPrompt}${printableLines(turn)}\n`);
        return turn;
      }
      if (isClosed) return undefined;
      const typed = new Promise<string | undefined>((resolve) => {
        take = resolve;
      });
      gate.isOpen = true;
      editor.prompt(true);
      return typed;
    },
    async during(work) {
      answer = new AbortController();
      if (isClosed) answer.abort();
      try {
        return await work(answer.signal);
      } finally {
        answer = undefined;
      }
    },
    close: () => editor.close(),
  };
}
