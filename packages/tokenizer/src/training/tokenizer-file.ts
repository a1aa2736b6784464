import { letterOfByte } from '../byte-letters.ts';
import { writeByteLevelFile } from '../byte-level-file.ts';
import type { Merge } from './choose-merges.ts';
import { wordPattern } from './pattern.ts';

/** The first tokens, by name: `<|begin_of_text|>` is 0. Byte b is the token 4 + b, and merges follow. */
const specialTokens = ['<|begin_of_text|>', '<|end_of_text|>', '<|im_start|>', '<|im_end|>'] as const;

export const beginToken = 0;
export const endToken = 1;
export const fixedTokens: number = specialTokens.length + 256;

/** Conversations in ChatML. */
export const chatTemplate =
  "{{ bos_token }}{% for message in messages %}{{ '<|im_start|>' + message['role'] + '\\n' + message['content'] + '<|im_end|>\\n' }}{% endfor %}{% if add_generation_prompt %}{{ '<|im_start|>assistant\\n' }}{% endif %}";

/** The `tokenizer.json` of a trained vocabulary. */
export function writeTokenizerFile(merges: readonly Merge[]): Uint8Array {
  const texts = [...letterOfByte];
  for (const [left, right] of merges) texts.push(texts[left]! + texts[right]!);
  const begin = specialTokens[beginToken];
  return writeByteLevelFile({
    texts: [...specialTokens, ...texts],
    isSpecial: (id) => id < specialTokens.length,
    merges: merges.map(([left, right]) => `${texts[left]} ${texts[right]}`),
    wordPattern,
    postProcessor: {
      type: 'TemplateProcessing',
      single: [{ SpecialToken: { id: begin, type_id: 0 } }, { Sequence: { id: 'A', type_id: 0 } }],
      pair: [
        { SpecialToken: { id: begin, type_id: 0 } },
        { Sequence: { id: 'A', type_id: 0 } },
        { SpecialToken: { id: begin, type_id: 1 } },
        { Sequence: { id: 'B', type_id: 1 } },
      ],
      special_tokens: { [begin]: { id: begin, ids: [beginToken], tokens: [begin] } },
    },
  });
}
