import { CheckpointError } from '../../../errors.ts';
import type { Metadata } from '../metadata.ts';
import { type GgufTokenizer, readTokens } from './tokens.ts';
import { usualSplits, wordSplits } from './word-splits.ts';

/** How the file's tokenizer splits words. */
export const splitNameIn = (metadata: Metadata): string =>
  metadata.optionalText('tokenizer.ggml.pre') ?? usualSplits[metadata.text('general.architecture')] ?? 'none';

/**
 * Merges of bytes, as in GPT-2 and all that follow it.
 *
 * @throws CheckpointError `unknown-architecture` if it is not known how the tokenizer splits words
 */
export function readByteLevel(metadata: Metadata): GgufTokenizer {
  const name = splitNameIn(metadata);
  const split = Object.hasOwn(wordSplits, name) ? wordSplits[name] : undefined;
  if (!split)
    throw new CheckpointError(
      `${metadata.path}: the pre-tokenizer ${name} is not supported (supported: ` +
        `${Object.keys(wordSplits).join(', ')}). Use the model's Hugging Face folder, which contains ` +
        'tokenizer.json.',
      { code: 'unknown-architecture', path: metadata.path, split: name },
    );
  // The vocabularies that murmur trains split words as Qwen3.5 does, but do not normalize.
  const isQwen35 = metadata.text('general.architecture') === 'qwen35';
  const { ids, added } = readTokens(metadata, { spell: (text) => text, isNormalized: false });
  return {
    begins: split.begins ?? false,
    json: {
      added_tokens: added,
      normalizer: split.normalizer ?? (isQwen35 ? { type: 'NFC' } : null),
      pre_tokenizer: { type: 'Sequence', pretokenizers: split.steps },
      decoder: { type: 'ByteLevel', add_prefix_space: true, trim_offsets: true, use_regex: true },
      model: {
        type: 'BPE',
        vocab: Object.fromEntries(ids),
        merges: metadata.texts('tokenizer.ggml.merges').map(splitMerge),
        ignore_merges: split.ignoresMerges ?? false,
      },
    },
  };
}

/** The space between them is not the first character. */
export function splitMerge(merge: string): readonly [left: string, right: string] {
  const space = merge.indexOf(' ', 1);
  return [merge.slice(0, space), merge.slice(space + 1)];
}
