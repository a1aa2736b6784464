import type { Model } from './model.ts';
import { absent, root, TokenTrie } from './token-trie.ts';

export interface WordPieceSettings {
  readonly vocab: Readonly<Record<string, number>>;
  readonly unk_token: string;
  readonly continuing_subword_prefix: string;
  readonly max_input_chars_per_word: number;
}

/** The longest token that a word begins with, then the longest that goes on, and so on. */
export function createWordPieceModel(settings: WordPieceSettings): Model {
  const trie = new TokenTrie(Object.entries(settings.vocab));
  const prefix = settings.continuing_subword_prefix;
  const continued = trie.walk(prefix);
  const canContinue = prefix === '' || continued !== root;
  const unknown = settings.vocab[settings.unk_token];
  if (unknown === undefined) throw new Error(`the unknown token ${settings.unk_token} is not in vocab`);
  const charactersMax = settings.max_input_chars_per_word;

  return (text, from, to, tokens) => {
    const before = tokens.length;
    if (isLongerThan(charactersMax, text, from, to)) return tokens.push(unknown);
    for (let start = from; start < to;) {
      let node = start === from ? root : continued;
      let longest = absent;
      let end = start;
      if (start === from || canContinue)
        for (let at = start; at < to;) {
          node = trie.step(node, text.charCodeAt(at++));
          if (node === root) break;
          if (trie.idAt(node) === absent) continue;
          longest = trie.idAt(node);
          end = at;
        }
      if (longest === absent) {
        tokens.length = before;
        return tokens.push(unknown);
      }
      tokens.push(longest);
      start = end;
    }
  };
}

function isLongerThan(characters: number, text: string, from: number, to: number): boolean {
  if (to - from <= characters) return false;
  return to - from > 2 * characters || [...text.slice(from, to)].length > characters;
}
