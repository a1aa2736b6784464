/** Tokens as they are in a file: 16 or 32 bits, of which the highest says that a token is read and never predicted. */

import { unlearned } from '@murmuration/recipe/ingredients';
import type { TokenIds } from '@murmuration/tokenizer';

export type TokenBytes = 2 | 4;

const flag = 0x8000;

export const tokenBytesOf = (vocabulary: number): TokenBytes => (vocabulary <= flag ? 2 : 4);

/** Tokens, `unlearned` added to some, to what a file holds; the next ones overwrite it. */
export type PackTokens = (tokens: TokenIds) => Uint16Array | Uint32Array;

/** In memory that is used again: a new array for each stretch takes most of the time that bytes need. */
export function createPacking(size: TokenBytes): PackTokens {
  const StoredArray = size === 2 ? Uint16Array : Uint32Array;
  let memory = new StoredArray();
  return (tokens) => {
    if (memory.length < tokens.length) memory = new StoredArray(2 * tokens.length);
    const stored = memory.subarray(0, tokens.length);
    stored.set(tokens);
    if (size === 2 && tokens instanceof Uint32Array)
      for (let i = 0; i < tokens.length; i++)
        if ((tokens[i] as number) >= unlearned) stored[i] = (stored[i] as number) | flag;
    return stored;
  };
}

/** What a file holds to tokens. */
export function unpackTokens(stored: Uint16Array | Uint32Array, target: Uint32Array): void {
  if (stored instanceof Uint32Array) target.set(stored);
  else
    for (let i = 0; i < stored.length; i++) {
      const value = stored[i] as number;
      target[i] = (value & (flag - 1)) | ((value & flag) << 16);
    }
}
