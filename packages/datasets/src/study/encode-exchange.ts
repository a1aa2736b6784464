import { encodePrompt, type Tokenizer, type Turn } from '@murmuration/tokenizer';
import { encodeConversation } from '../corpus/encoded.ts';
import { learnedLength } from '../sampling/sample-plan.ts';
import { unlearned } from '../sampling/token-stream.ts';
import type { Exchange } from './general-exchanges.ts';

export interface Encoding {
  readonly tokenizer: Tokenizer;
  readonly context: number;
}

export const turnsOf = ([prompt, answer]: Exchange): readonly Turn[] => [
  { role: 'user', content: prompt },
  { role: 'assistant', content: answer },
];

/** A sample that ends within the context and `answerTokens`; empty if its prompt does not fit. Plain text without a chat template. */
export function encodeTurns(
  turns: readonly Turn[],
  { tokenizer, context }: Encoding,
  answerTokens: number = context,
): Uint32Array {
  const tokens = Uint32Array.from(
    encodeConversation(turns, { tokenizer, learnsAll: false })?.tokens ??
      encodePrompt(tokenizer, turns.map(({ content }) => content).join('\n')),
  );
  const answerStart = tokens.findIndex((token) => token < unlearned);
  const cut = tokens.subarray(0, Math.min(context + 1, answerStart + answerTokens));
  return cut.subarray(0, learnedLength(cut));
}
