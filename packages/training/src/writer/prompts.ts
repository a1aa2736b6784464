import { encodePrompt, stopTokensOf, type Tokenizer, type Turn } from '@murmuration/tokenizer';
import { WriterError } from './errors.ts';
import type { Prompt } from './writer.ts';

/** A text to continue, behind a BOS token where the tokenizer adds one. */
export function promptOfText(tokenizer: Tokenizer, text: string): Prompt {
  const tokens = encodePrompt(tokenizer, text);
  if (tokens.length > 0) return { tokens, ends: tokenizer.end === undefined ? [] : [tokenizer.end] };
  throw new WriterError('prompt: must not be empty', { code: 'bad-option' });
}

/**
 * A conversation whose next turn is the model's, by the template of its tokenizer. Throws `WriterError`
 * `no-conversations` for a tokenizer without one, and `TokenizerError` for turns that the template refuses.
 */
export function promptOfTurns(tokenizer: Tokenizer, turns: readonly Turn[]): Prompt {
  if (!tokenizer.generationPrompt)
    throw new WriterError(
      'This model does not support chat: its tokenizer has no chat template. Use text completion instead.',
      { code: 'no-conversations' },
    );
  return { tokens: [...tokenizer.generationPrompt(turns)], ends: stopTokensOf(tokenizer, turns) };
}
