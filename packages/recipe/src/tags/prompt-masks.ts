/** What a peer that must not memorize learns of its prompts: less than of plain text, apart from a short instruction. */
import type { Tokenizer } from '@murmuration/tokenizer';
import { maskOfText } from '../masking/masked-stream.ts';
import { namesIn, newWordsIn } from '../masking/new-words.ts';
import { createSeen } from '../masking/repeats.ts';
import { createSpeller } from '../masking/shingles.ts';
import { unlearned } from '../masking/token-stream.ts';
import { presets } from '../presets/local-rules.ts';
import { instruction } from './defaults.ts';
import { type PromptMask, sharedPrefixOf, type Tokens } from './tags.ts';

/** `examples`: some of its prompts. `tokens`: of all its data. The owner's `loss` group does not change this mask. */
export function createPromptMask(
  tokenizer: Tokenizer,
  examples: readonly Tokens[],
  tokens: number,
): PromptMask {
  const isVaried = new Set(examples.map(String)).size >= instruction.prompts / 4;
  const shared = isVaried ? examples.reduce(sharedPrefixOf) : [];
  const [spell, seen] = [createSpeller(tokenizer), createSeen(tokens)];
  return (prompt) => {
    const common = sharedPrefixOf(prompt, shared);
    const spelled = prompt.map(spell);
    const mask = new Uint8Array(prompt.length);
    mask.set(maskOfText(spelled.slice(common.length), seen, 0, presets['no-memorize'].loss), common.length);
    for (const range of newWordsIn(spelled, () => false)) mask.fill(1, ...range);
    for (const range of namesIn(spelled)) if (range[0] >= common.length) mask.fill(1, ...range);
    return prompt
      .map((token, at) => (mask[at] || /\p{N}/u.test(spelled[at]?.text ?? '') ? token + unlearned : token))
      .slice(shared.length > instruction.tokensMax ? common.length : 0);
  };
}
