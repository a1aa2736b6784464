import { parseFile } from '../parsed-file.ts';
import { toUtf8 } from '../tokenizer-json.ts';
import { findMarks } from './marks.ts';
import { type ModelFiles, readChat } from './model-files.ts';
import { readSpecialTokens, type SpecialTokens } from './special-tokens.ts';

/** A tokenizer as a run's settings have it, and what `openTokenizer` needs. */
export interface TokenizerSource {
  /** A `tokenizer.json`, in UTF-8. */
  readonly file: Uint8Array;
  /** Tokens are below. */
  readonly vocabulary: number;
  /** Come before and after each document where a language model is trained, if there are such. */
  readonly begin?: number;
  readonly end?: number;
  /** The template of conversations, in Jinja. */
  readonly chat?: string;
  /** Absent where the model's files name none. */
  readonly specialTokens?: SpecialTokens;
}

/**
 * What a `tokenizer.json` and the settings of its model make together.
 *
 * @throws TokenizerError `bad-tokenizer`
 */
export function createTokenizerSource(file: Uint8Array, settings: ModelFiles): TokenizerSource {
  const { json, texts: tokens } = parseFile(file);
  const chat = readChat(settings);
  const specialTokens = readSpecialTokens(settings, tokens);
  return {
    file: toUtf8(file),
    vocabulary: tokens.length,
    ...findMarks(json, settings),
    ...(chat !== undefined && { chat }),
    ...(Object.keys(specialTokens).length > 0 && { specialTokens }),
  };
}
