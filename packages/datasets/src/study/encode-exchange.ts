import { type Encode, unlearned } from '@murmuration/recipe/ingredients';
import { encodePrompt, type Tokenizer } from '@murmuration/tokenizer';
import { encodeConversation } from '../corpus/encoded.ts';
import { learnedLength } from '../sampling/sample-plan.ts';

export interface Encoding {
  readonly tokenizer: Tokenizer;
  readonly context: number;
}

/** A sample is empty if its prompt does not fit. Plain text without a chat template. */
export function encoderOf({ tokenizer, context }: Encoding): Encode {
  return (turns, answerTokens = context) => {
    const tokens = Uint32Array.from(
      encodeConversation(turns, { tokenizer, learnsAll: false })?.tokens ??
        encodePrompt(tokenizer, turns.map(({ content }) => content).join('\n')),
    );
    const answerStart = tokens.findIndex((token) => token < unlearned);
    const cut = tokens.subarray(0, Math.min(context + 1, answerStart + answerTokens));
    return cut.subarray(0, learnedLength(cut));
  };
}
