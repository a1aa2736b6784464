import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';

export { type Span, type TokenStream, unlearned } from '@murmuration/recipe/ingredients';

/** A stream in memory. `bytes` counts its text: all of its tokens that are some unless given. */
export function streamOfTokens(
  tokens: Uint16Array | Uint32Array,
  bytes?: number,
  { isText }: Pick<Tokenizer, 'isText'> = byteTokenizer,
): TokenStream {
  let textTokens = 0;
  for (const token of tokens) if (token < unlearned && isText(token)) textTokens++;
  return {
    length: tokens.length,
    bytes: bytes ?? textTokens,
    textTokens,
    isText,
    read: (start, target) => target.set(tokens.subarray(start, start + target.length)),
  };
}
