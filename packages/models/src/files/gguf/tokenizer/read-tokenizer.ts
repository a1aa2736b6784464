import { createTokenizerSource, type TokenizerSource } from '@murmuration/tokenizer';
import { CheckpointError } from '../../../errors.ts';
import type { Metadata } from '../metadata.ts';
import { readByteLevel, splitNameIn } from './byte-level.ts';
import { readSentencePieces } from './sentence-pieces.ts';
import type { GgufTokenizer } from './tokens.ts';
import { wordSplits } from './word-splits.ts';

/** By `tokenizer.ggml.model`. */
const kinds: Readonly<Record<string, (metadata: Metadata) => GgufTokenizer>> = {
  gpt2: readByteLevel,
  llama: readSentencePieces,
  gemma4: readSentencePieces,
};

/** What templates of conversations call tokens, and the keys under which files have their numbers. */
const namedTokens = {
  bos_token: 'tokenizer.ggml.bos_token_id',
  eos_token: 'tokenizer.ggml.eos_token_id',
  unk_token: 'tokenizer.ggml.unknown_token_id',
  pad_token: 'tokenizer.ggml.padding_token_id',
};

/** Whether `readTokenizer` supports the file's tokenizer, without the time that building it takes. */
export function hasKnownTokenizer(metadata: Metadata): boolean {
  const kind = metadata.optionalText('tokenizer.ggml.model') ?? 'none';
  return kind === 'gpt2' ? Object.hasOwn(wordSplits, splitNameIn(metadata)) : Object.hasOwn(kinds, kind);
}

/**
 * The tokenizer of a GGUF file as a `tokenizer.json`, with what stands beside one.
 *
 * @throws CheckpointError `unknown-architecture`, `bad-checkpoint`
 */
export function readTokenizer(metadata: Metadata): TokenizerSource | undefined {
  const kind = metadata.optionalText('tokenizer.ggml.model') ?? 'none';
  if (kind === 'none' || kind === 'no_vocab') return undefined;
  const read = Object.hasOwn(kinds, kind) ? kinds[kind] : undefined;
  if (!read)
    throw new CheckpointError(
      `${metadata.path}: the tokenizer type ${kind} is not supported (supported: ` +
        `${Object.keys(kinds).join(', ')}). Use the model's Hugging Face folder, which contains tokenizer.json.`,
      { code: 'unknown-architecture', path: metadata.path, tokenizer: kind },
    );
  const { begins, json } = read(metadata);
  const texts = metadata.texts('tokenizer.ggml.tokens');
  const chat = metadata.optionalText('tokenizer.chat_template');
  const file = { version: '1.0', truncation: null, padding: null, ...json, post_processor: null };
  return createTokenizerSource(new TextEncoder().encode(JSON.stringify(file)), {
    ...Object.fromEntries(
      Object.entries(namedTokens).map(([name, key]) => [
        name,
        texts[metadata.optionalNumber(key) ?? -1] ?? null,
      ]),
    ),
    add_bos_token: metadata.optionalFlag('tokenizer.ggml.add_bos_token') ?? begins,
    ...(chat !== undefined && { chat_template: chat }),
  });
}
