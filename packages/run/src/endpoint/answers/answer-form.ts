/** How the two kinds of answers say the same: `chat.completion` and `text_completion`. */
import type { Written } from '@murmuration/training';
import type { Piece } from './choice.ts';
import { chatLogprobs, completionLogprobs } from './logprobs.ts';

type Ending = 'stop' | 'length' | 'tool_calls';

export interface AnswerForm {
  /** Begins the id of each answer. */
  readonly prefix: string;
  /** What a whole answer is called, and a piece of one. */
  readonly object: string;
  readonly piece: string;
  choice(whole: Piece, ending: Ending): object;
  /** What a choice begins with when it comes in pieces. */
  readonly opening: object | undefined;
  delta(piece: Piece): object;
  last(ending: Ending): object;
}

export const chatForm: AnswerForm = {
  prefix: 'chatcmpl-',
  object: 'chat.completion',
  piece: 'chat.completion.chunk',
  choice: (whole, ending) => ({
    message: {
      role: 'assistant',
      content: whole.text,
      ...(whole.reasoning && { reasoning_content: whole.reasoning }),
      refusal: null,
      ...(whole.calls.length > 0 && { content: whole.text || null, tool_calls: whole.calls }),
    },
    logprobs: chatLogprobs(whole),
    finish_reason: ending,
  }),
  opening: { delta: { role: 'assistant', content: '' }, logprobs: null, finish_reason: null },
  delta: (piece) => ({
    delta: {
      content: piece.text,
      ...(piece.reasoning && { reasoning_content: piece.reasoning }),
      ...(piece.calls.length > 0 && { tool_calls: piece.calls.map((call, index) => ({ index, ...call })) }),
    },
    logprobs: chatLogprobs(piece),
    finish_reason: null,
  }),
  last: (ending) => ({ delta: {}, logprobs: null, finish_reason: ending }),
};

export const completionForm: AnswerForm = {
  prefix: 'cmpl-',
  object: 'text_completion',
  piece: 'text_completion',
  choice: (whole, ending) => ({
    text: whole.text,
    logprobs: completionLogprobs(whole),
    finish_reason: ending,
  }),
  opening: undefined,
  delta: (piece) => ({ text: piece.text, logprobs: completionLogprobs(piece), finish_reason: null }),
  last: (ending) => ({ text: '', logprobs: null, finish_reason: ending }),
};

/** A text at which the answer should stop is an ending like the model's own. */
export function endingOf({ ending }: Written, { calls }: Piece): Ending {
  if (ending === 'length') return 'length';
  return calls.length > 0 ? 'tool_calls' : 'stop';
}
