/** A run's settings name two tokens only. The roles of the others are in its graph's metadata, for exports. */
import type { Model } from '@murmuration/graph';
import { type SpecialTokens, specialTokensKey, type TokenizerSource } from '@murmuration/tokenizer';
import { isConfig } from './graphs/settings.ts';
import { parse, rememberedIn } from './remembered.ts';
import { jsonOf } from './saving/gguf/tokenizer-values.ts';
import { endsOf } from './saving/tokenizer-files.ts';

/** Where the tokenizer's files name no token (GPT-2), or an earlier version founded the run: by the ids in `config.json`. */
function specialTokensByConfig(model: Model, source: TokenizerSource): SpecialTokens {
  const config = rememberedIn(model)?.config;
  if (!config) return {};
  const { added_tokens: added = [] } = jsonOf(source);
  const ends = [config.eos_token_id].flat();
  const ids = {
    bos_token: config.bos_token_id,
    eos_token: endsOf(source).find((id) => ends.includes(id)) ?? ends[0],
    pad_token: config.pad_token_id,
    // The default of `GPT2Tokenizer`, which GPT-2's files rely on.
    unk_token: config.model_type === 'gpt2' ? ends[0] : undefined,
  };
  return Object.fromEntries(
    Object.entries(ids).flatMap(([name, wanted]) =>
      added.filter(({ id }) => id === wanted).map(({ content }) => [name, content]),
    ),
  );
}

/** A run's tokenizer with the special tokens that its graph remembers. Throws like `checkpointIn`. */
export function withSpecialTokens(source: TokenizerSource, model: Model): TokenizerSource {
  const remembered = parse(model.metadata[specialTokensKey] ?? '');
  const specialTokens = isConfig(remembered) ? remembered : specialTokensByConfig(model, source);
  return { ...source, specialTokens };
}
