import { setTimeout as delay } from 'node:timers/promises';
import type { Turn } from '@murmuration/tokenizer';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import {
  type Prompt,
  type WriteOptions,
  type Writer,
  WriterError,
  type Written,
} from '@murmuration/training';
import type { NewestModel, ReadyModel } from '../../src/use/newest-model.ts';

/** Bytes as tokens, with a form for conversations: `user: …`, a line each. */
export const chatTokenizer: Tokenizer = {
  ...byteTokenizer,
  arrange: (turns: readonly Turn[]) =>
    turns.flatMap(({ role, content }) => [
      { tokens: byteTokenizer.encode(`${role}: `), isLearned: false },
      { tokens: byteTokenizer.encode(`${content}\n`), isLearned: role === 'assistant' },
    ]),
  generationPrompt: (turns) =>
    Uint16Array.of(
      byteTokenizer.begin,
      ...byteTokenizer.encode(
        `${turns.map(({ role, content }) => `${role}: ${content}\n`).join('')}assistant: `,
      ),
    ),
};

export interface ScriptedModelInit {
  readonly name?: string;
  readonly tokenizer?: Tokenizer;
  readonly context?: number;
  /** Between two tokens. */
  readonly paceMs?: number;
  /** What it writes to a prompt, before it ends by itself. */
  answer?(prompt: string, seed: string): string;
}

export interface ScriptedModel extends NewestModel {
  /** What the newest round is. */
  round: number;
  /** Texts that it was asked to continue, with the options. */
  readonly asked: { readonly prompts: readonly string[]; readonly options: WriteOptions }[];
  /** Letters written so far. */
  readonly written: number;
}

/** A model whose answers are known: it spells them letter by letter, and keeps what a `Writer` promises. */
export function createScriptedModel({
  name = 'common model',
  tokenizer = chatTokenizer,
  context = 512,
  paceMs = 0,
  answer = (prompt) => `You said: ${prompt.split('\n').at(-2) ?? prompt}`,
}: ScriptedModelInit = {}): ScriptedModel {
  let letters = 0;
  const asked: ScriptedModel['asked'] = [];

  /** What it will write, and why it ends there. */
  function plan({ tokens }: Prompt, { tokensMax = context, stop = [], seed }: WriteOptions): Written {
    const whole = answer(tokenizer.decode(tokens), seed);
    const stops = stop.map((text) => whole.indexOf(text)).filter((at) => at >= 0);
    const stopAt = Math.min(...stops);
    const room = Math.min(tokensMax, context - tokens.length);
    if (room < Math.min(whole.length, stopAt))
      return { text: whole.slice(0, room), tokens: room, ending: 'length' };
    if (stops.length > 0) return { text: whole.slice(0, stopAt), tokens: stopAt, ending: 'stop' };
    return { text: whole, tokens: whole.length + 1, ending: 'end' };
  }

  async function spell(prompt: Prompt, index: number, options: WriteOptions): Promise<Written> {
    const written = plan(prompt, options);
    for (const letter of written.text) {
      options.signal?.throwIfAborted();
      letters++;
      options.onText?.(letter, index);
      await delay(paceMs);
    }
    return written;
  }

  let last: Promise<unknown> = Promise.resolve();
  const writer: Writer = {
    context,
    async write(prompts, options) {
      if (prompts.some(({ tokens }) => tokens.length >= context))
        throw new WriterError('a prompt leaves no room', { code: 'too-long' });
      asked.push({ prompts: prompts.map(({ tokens }) => tokenizer.decode(tokens)), options });
      const written = last.then(() =>
        Promise.all(prompts.map((prompt, index) => spell(prompt, index, options))),
      );
      last = written.catch(() => undefined);
      return written;
    },
    close: async () => undefined,
  };
  return {
    name,
    round: 42,
    asked,
    get written() {
      return letters;
    },
    async newest(): Promise<ReadyModel> {
      return { writer, tokenizer, round: this.round, stateRoot: '0123456789abcdef'.repeat(4) };
    },
  };
}
