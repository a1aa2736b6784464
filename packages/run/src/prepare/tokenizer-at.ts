import {
  byteTokenizer,
  openTokenizer,
  type Tokenizer,
  type TokenizerSource,
  withThinking,
} from '@murmuration/tokenizer';
import { RunError } from '../errors.ts';

/** Throws `RunError` `bad-option` where `thinking` is given and the chat template has no switch. */
export function switchThinking(
  source: TokenizerSource | undefined,
  thinking: boolean | undefined,
): TokenizerSource | undefined {
  if (thinking === undefined) return source;
  const switched = withThinking(source, thinking);
  if (switched) return switched;
  throw new RunError(
    'thinking cannot be set: the model has no chat template with enable_thinking. Omit the option, or choose a model such as Qwen3.',
    { code: 'bad-option', option: 'thinking' },
  );
}

/** Of a `tokenizer.json`, or of the folder that has it. */
export const sourceAt = async (path: string | undefined): Promise<TokenizerSource | undefined> =>
  (await import('@murmuration/training')).readTokenizer(path);

/** Bytes without a source. Throws as `switchThinking`. */
export function tokenizerOf(source: TokenizerSource | undefined, thinking?: boolean): Tokenizer {
  const switched = switchThinking(source, thinking);
  return switched ? openTokenizer(switched) : byteTokenizer;
}
