import { createByteTokens } from './byte-pairs.ts';
import type { Model } from './model.ts';
import { absent, root, TokenTrie } from './token-trie.ts';

export interface UnigramSettings {
  readonly unk_id?: number | null;
  readonly vocab: readonly (readonly [text: string, score: number])[];
  readonly byte_fallback?: boolean;
}

/** How much less likely than the least likely token an unknown character is, as in SentencePiece. */
const unknownPenalty = 10;

/** The most likely tokens of a word (Kudo 2018, arXiv:1804.10959), found from left to right. */
export function createUnigramModel(settings: UnigramSettings): Model {
  const { vocab } = settings;
  const ids = new Map(vocab.map(([text], id) => [text, id]));
  const trie = new TokenTrie(ids);
  const scores = Float64Array.from(vocab, ([, score]) => roundLikeRust(score));
  const unknown = settings.unk_id ?? absent;
  const unknownScore = scores.reduce((least, score) => Math.min(least, score), Infinity) - unknownPenalty;
  const bytesOf = settings.byte_fallback ? createByteTokens(ids) : () => undefined;
  /** For each end of a token, the best one: its id, where it starts, and the score of all up to its end. */
  let best = new Int32Array(256);
  let starts = new Int32Array(256);
  let totals = new Float64Array(256);

  function offer(end: number, start: number, id: number, score: number): void {
    if ((starts[end] as number) >= 0 && score <= (totals[end] as number)) return;
    starts[end] = start;
    best[end] = id;
    totals[end] = score;
  }

  return (text, from, to, tokens) => {
    const length = to - from;
    if (length >= best.length) {
      best = new Int32Array(2 * length);
      starts = new Int32Array(2 * length);
      totals = new Float64Array(2 * length);
    }
    starts.fill(-1, 0, length + 1);
    totals[0] = 0;
    for (let start = 0; start < length;) {
      const unit = text.charCodeAt(from + start);
      const size = unit >= 0xd800 && unit < 0xdc00 ? 2 : 1;
      const soFar = totals[start] as number;
      let hasCharacter = false;
      let node = root;
      for (let end = start; end < length;) {
        node = trie.step(node, text.charCodeAt(from + end++));
        if (node === root) break;
        const id = trie.idAt(node);
        if (id === absent) continue;
        offer(end, start, id, (scores[id] as number) + soFar);
        if (end - start === size) hasCharacter = true;
      }
      if (!hasCharacter) {
        if (unknown === absent) throw new Error('a character has no token, and the tokenizer has no unk_id');
        offer(start + size, start, unknown, unknownScore + soFar);
      }
      start += size;
    }
    const first = tokens.length;
    for (let end = length; end > 0;) {
      const id = best[end] as number;
      let start = starts[end] as number;
      if (id === unknown) {
        while (start > 0 && best[start] === unknown) start = starts[start] as number;
        const bytes = bytesOf(text.slice(from + start, from + end));
        if (bytes) for (const byte of bytes.toReversed()) tokens.push(byte);
        else tokens.push(unknown);
      } else tokens.push(id);
      end = start;
    }
    tokens.ids.subarray(first, tokens.length).reverse();
  };
}

/**
 * The number that Rust's serde_json reads where a file has a score: now and then the nearest one but one. `tokenizers`
 * adds these, and so decides between token sequences that are equally likely.
 */
function roundLikeRust(score: number): number {
  const [, sign, whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]\d+))?$/.exec(String(score)) ?? [];
  const power = Number(exponent) - fraction.length;
  const digits = Number(whole + fraction);
  const size = power < 0 ? digits / 10 ** -power : digits * 10 ** power;
  return sign ? -size : size;
}
