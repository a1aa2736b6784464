import type { Metadata } from '../metadata.ts';
import { splitMerge } from './byte-level.ts';
import { type GgufTokenizer, readTokens } from './tokens.ts';

const space = '▁';

/** SentencePiece's merges of characters, with bytes for unknown ones, as in Llama 2 and Gemma. */
export function readSentencePieces(metadata: Metadata): GgufTokenizer {
  const { ids, added } = readTokens(metadata, {
    spell: (text) => text.replaceAll(' ', space),
    isNormalized: true,
  });
  const beginsWithSpace = metadata.optionalFlag('tokenizer.ggml.add_space_prefix') ?? true;
  const unknown = metadata.optionalNumber('tokenizer.ggml.unknown_token_id') ?? 0;
  const toSigns = { type: 'Replace', pattern: { String: ' ' }, content: space };
  const toText = [
    { type: 'Replace', pattern: { String: space }, content: ' ' },
    { type: 'ByteFallback' },
    { type: 'Fuse' },
  ];
  return {
    begins: true,
    json: {
      added_tokens: added,
      normalizer: beginsWithSpace
        ? { type: 'Sequence', normalizers: [{ type: 'Prepend', prepend: space }, toSigns] }
        : toSigns,
      pre_tokenizer: null,
      decoder: {
        type: 'Sequence',
        decoders: beginsWithSpace ? [...toText, { type: 'Strip', content: ' ', start: 1, stop: 0 }] : toText,
      },
      model: {
        type: 'BPE',
        unk_token: metadata.texts('tokenizer.ggml.tokens')[unknown] ?? null,
        fuse_unk: true,
        byte_fallback: true,
        vocab: Object.fromEntries(ids),
        merges:
          metadata.text('tokenizer.ggml.model') === 'gemma4'
            ? metadata.texts('tokenizer.ggml.merges').map(splitMerge)
            : findMerges(ids, rankOf(metadata)),
      },
    },
  };
}

/** Lower ranks merge first: tokens with high scores. Gemma's tokens stand in this order, their scores do not. */
function rankOf(metadata: Metadata): (id: number) => number {
  const scores = metadata.optionalNumbers('tokenizer.ggml.scores');
  const isGemma = metadata.text('general.architecture').startsWith('gemma');
  return isGemma || !scores ? (id) => id : (id) => -(scores[id] ?? 0);
}

/** All pairs of tokens that make another one, in the order in which they merge; files do not have them. */
function findMerges(
  ids: ReadonlyMap<string, number>,
  rank: (id: number) => number,
): readonly (readonly [left: string, right: string])[] {
  const byRank = [...ids].sort(([, a], [, b]) => rank(a) - rank(b));
  return byRank.flatMap(([text]) => {
    const pairs: (readonly [left: string, right: string])[] = [];
    for (let at = text.length - 1; at > 0; at--) {
      const pair = [text.slice(0, at), text.slice(at)] as const;
      if (ids.has(pair[0]) && ids.has(pair[1])) pairs.push(pair);
    }
    return pairs;
  });
}
