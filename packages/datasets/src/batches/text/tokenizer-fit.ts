/** Whether a model's tokenizer suits the language of a peer's text. */

import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';

const sampled = { windows: 32, tokens: 256 } as const;
/** A smaller vocabulary is meant to spell. */
const vocabularyMin = 8_192;
/** More means that the tokenizer lacks single letters of the script. English has about a quarter. */
const tokensPerCharacterMax = 1;

/** Judges by the median of some evenly spread windows. */
export function tokenizerWarnings(stream: TokenStream, tokenizer: Tokenizer): readonly string[] {
  if (tokenizer.vocabulary < vocabularyMin) return [];
  const window = new Uint32Array(Math.min(sampled.tokens, stream.length));
  const rates = Array.from({ length: sampled.windows }, (_, at) => {
    stream.read(Math.floor(((stream.length - window.length) * at) / sampled.windows), window);
    const tokens = window.filter((token) => token < unlearned && tokenizer.isText(token));
    return tokens.length / Math.max(1, tokenizer.decode(tokens).length);
  });
  const rate = rates.sort((left, right) => left - right)[sampled.windows / 2] as number;
  if (rate <= tokensPerCharacterMax) return [];
  return [
    `The model's tokenizer suits the language of your data badly: it needs ${rate.toFixed(1)} tokens a character, where ` +
      'English usually needs 0.25. Training is slower by that ratio, and the model has probably seen little of the language. ' +
      'Prefer a run with a multilingual model.',
  ];
}
