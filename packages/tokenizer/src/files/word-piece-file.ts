import { type ModelFiles, textOf } from './model-files.ts';

/** The `tokenizer.json` for BERT's `vocab.txt`. Reference: `BertConverter` of `transformers`. */
export function wordPieceFile(vocabularyText: string, settings: ModelFiles): Uint8Array {
  const lines = vocabularyText.replace(/\r?\n$/, '').split(/\r?\n/);
  const ids = new Map(lines.map((token, id) => [token, id]));
  const named = (role: string): string => textOf(settings[`${role}_token`]) ?? `[${role.toUpperCase()}]`;
  const listed = Object.entries(settings.added_tokens_decoder ?? {}).map(([id, token]) => ({
    ...token,
    id: Number(id),
  }));
  const flags = { single_word: false, lstrip: false, rstrip: false, normalized: false, special: true };
  const special = ['pad', 'unk', 'cls', 'sep', 'mask']
    .map(named)
    .filter((content) => ids.has(content) && !listed.some((token) => token.content === content))
    .map((content) => ({ id: ids.get(content), content, ...flags }));
  const [cls, sep] = [named('cls'), named('sep')].map((token) => [token, ids.get(token)]);
  const json = {
    version: '1.0',
    added_tokens: [...special, ...listed].sort((a, b) => a.id - b.id),
    normalizer: {
      type: 'BertNormalizer',
      clean_text: true,
      handle_chinese_chars: settings.tokenize_chinese_chars ?? true,
      strip_accents: settings.strip_accents ?? null,
      lowercase: settings.do_lower_case ?? true,
    },
    pre_tokenizer: { type: 'BertPreTokenizer' },
    post_processor: { type: 'BertProcessing', cls, sep },
    decoder: { type: 'WordPiece', prefix: '##', cleanup: true },
    model: {
      type: 'WordPiece',
      unk_token: named('unk'),
      continuing_subword_prefix: '##',
      max_input_chars_per_word: 100,
      vocab: Object.fromEntries(ids),
    },
  };
  return new TextEncoder().encode(JSON.stringify(json));
}
