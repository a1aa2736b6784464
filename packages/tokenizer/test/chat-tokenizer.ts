/** A tokenizer of bytes with the special tokens of ChatML. */

import type { ModelFiles } from '../src/files/model-files.ts';
import { createTokenizerSource, letterOfByte, type TokenizerSource } from '../src/index.ts';
import type { ConversationPart } from '../src/tokenizer.ts';

const special = ['<|endoftext|>', '<|im_start|>', '<|im_end|>', '<s>', '<pad>'];
const byteLevel = { type: 'ByteLevel', add_prefix_space: false, use_regex: true };
const file = JSON.stringify({
  added_tokens: special.map((content, at) => ({ id: 257 + at, content, special: true })),
  pre_tokenizer: byteLevel,
  decoder: byteLevel,
  model: {
    type: 'BPE',
    vocab: Object.fromEntries([...letterOfByte, 'ĊĊ'].map((text, id) => [text, id])),
    merges: ['Ċ Ċ'],
  },
});

export const chatSource = (settings: ModelFiles): TokenizerSource =>
  createTokenizerSource(Buffer.from(file), { eos_token: '<|im_end|>', ...settings });

/** The text of tokens, with special ones as `[im_end]`. */
export const shown = (tokens: Iterable<number>): string =>
  Buffer.concat(
    Array.from(tokens, (id) => {
      if (id < 256) return Buffer.of(id);
      return Buffer.from(id === 256 ? '\n\n' : `[${special[id - 257]?.replace(/[<|>]/g, '')}]`);
    }),
  ).toString();

/** The same, with what is learned in «». */
export const shownParts = (parts: readonly ConversationPart[] = []): string =>
  parts.map(({ tokens, isLearned }) => (isLearned ? `«${shown(tokens)}»` : shown(tokens))).join('');
