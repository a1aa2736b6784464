/** What was said so far, as the model reads it. */

import type { Turn } from '@murmuration/tokenizer';
import { type Prompt, promptOfText, promptOfTurns, type WriteOptions } from '@murmuration/training';
import type { ReadyModel } from '../use/newest-model.ts';

export interface Talk {
  /** Whether the model answers; else it goes on with the text. */
  readonly hasTurns: boolean;
  /** How it writes here. */
  readonly limits: Pick<WriteOptions, 'tokensMax' | 'slides'>;
  /**
   * What somebody says next, with what was said before. `forgotten` turns are left out from now on, since there is no
   * room for them.
   */
  ask(text: string): { readonly prompt: Prompt; readonly forgotten: number };
  /** Keeps what was asked last, and what the model wrote. */
  keep(answer: string): void;
}

/** A part of the context that is left for the answer. */
const answerShare = 1 / 4;
/** Small models repeat themselves without end. */
const answerTokensMax = 1_024;
/** A text has no end of its own where two write on it. */
const textTokensMax = 200;

/** Binary search: `holds` is true from some item on. */
function firstWhere<Item>(items: readonly Item[], holds: (item: Item) => boolean): Item | undefined {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return items[low];
}

/** Turn by turn, by the template of the tokenizer. */
function createConversation(
  { tokenizer, writer }: ReadyModel,
  system?: string,
  earlier: readonly Turn[] = [],
): Talk {
  const first: readonly Turn[] = system === undefined ? [] : [{ role: 'system', content: system }];
  const most = writer.context * (1 - answerShare);
  let turns = earlier;
  return {
    hasTurns: true,
    limits: { tokensMax: answerTokensMax },
    ask(text) {
      const all = [...turns, { role: 'user', content: text }];
      const promptFrom = (start: number): Prompt => promptOfTurns(tokenizer, [...first, ...all.slice(start)]);
      const starts = all.flatMap(({ role }, index) => (index === 0 || role === 'user' ? [index] : []));
      const fitting = firstWhere(starts, (start) => promptFrom(start).tokens.length <= most);
      const forgotten = fitting ?? turns.length;
      const prompt = promptFrom(forgotten);
      turns = all.slice(forgotten);
      return { prompt, forgotten };
    },
    keep(answer) {
      turns = answer === '' ? turns.slice(0, -1) : [...turns, { role: 'assistant', content: answer }];
    },
  };
}

function createText({ tokenizer }: ReadyModel, beginning = ''): Talk {
  let text = beginning;
  return {
    hasTurns: false,
    limits: { tokensMax: textTokensMax, slides: true },
    ask(more) {
      text += text === '' || more === '' ? more : `\n${more}`;
      return { prompt: promptOfText(tokenizer, text), forgotten: 0 };
    },
    keep(answer) {
      text += answer;
    },
  };
}

/** Begins a conversation, after `earlier` turns if any, or a text where the model has no form for conversations. */
export const createTalk = (model: ReadyModel, system?: string, earlier?: readonly Turn[]): Talk =>
  model.tokenizer.arrange ? createConversation(model, system, earlier) : createText(model, system);
