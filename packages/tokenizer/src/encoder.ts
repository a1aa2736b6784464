import { type AddedToken, AddedTokenFinder, type MayBeSpecial } from './added-tokens.ts';
import { readModel } from './models/read-model.ts';
import { TokenList } from './models/token-list.ts';
import { readNormalizer } from './normalizing/normalizers.ts';
import { readPreTokenizer } from './splitting/pre-tokenizers.ts';
import type { TakePiece } from './splitting/splitter.ts';
import type { TokenizerJson } from './tokenizer-json.ts';

/** A stretch of text whose tokens do not depend on the rest, or an added token. */
export interface Section {
  readonly from: number;
  readonly to: number;
  readonly token: number | undefined;
}

/**
 * Text to tokens. Added tokens cut it into sections; each of those is normalized, split into words, and the model says
 * which tokens a word is. Some added tokens are looked for after the normalizer only.
 *
 * The native package `tokenizers` encodes and decodes only asynchronously, but samplers, templates and generation call these
 * synchronously. `@huggingface/tokenizers` gives other tokens for 4 of our 16 reference tokenizers.
 */
export interface Encoder {
  /** Added tokens that are looked for after the normalizer, as it writes them. */
  readonly normalizedTokens: ReadonlyMap<number, string>;
  split(text: string, mayBeSpecial: MayBeSpecial): readonly Section[];
  /** The result is overwritten by the next call. */
  encode(text: string, sections: readonly Section[]): Uint32Array;
}

export function createEncoder(json: TokenizerJson): Encoder {
  const { splitters, isOfBytes } = readPreTokenizer(json.pre_tokenizer);
  const model = readModel(json.model, isOfBytes);
  const tokens = new TokenList();
  const encodePiece = splitters.reduceRight<TakePiece>(
    (take, splitter) => (text, from, to, isStart) => splitter(text, from, to, isStart, take),
    (text, from, to) => model(text, from, to, tokens),
  );

  const added = json.added_tokens ?? [];
  const isLate = ({ normalized, special }: AddedToken): boolean => normalized ?? !special;
  const early = new AddedTokenFinder(
    added.filter((token) => !isLate(token)),
    ({ content }) => content,
  );
  const normalize = json.normalizer ? readNormalizer(json.normalizer) : undefined;
  const normalizedTokens = new Map(
    added.filter(isLate).map(({ id, content }) => [id, normalize?.(content) ?? content]),
  );
  const late = new AddedTokenFinder(added.filter(isLate), ({ id }) => normalizedTokens.get(id) ?? '');

  function encodeSection(text: string, isStart: boolean): void {
    if (!normalize) {
      encodePiece(text, 0, text.length, isStart);
      return;
    }
    const normalized = normalize(text);
    late.split(normalized, anySpecial, (from, to, token) => {
      if (token !== undefined) return tokens.push(token);
      const piece = from === 0 && to === normalized.length ? normalized : normalized.slice(from, to);
      encodePiece(piece, 0, piece.length, isStart && from === 0);
    });
  }

  return {
    normalizedTokens,
    split(text, mayBeSpecial) {
      const sections: Section[] = [];
      early.split(text, mayBeSpecial, (from, to, token) => {
        if (token !== undefined || normalize) return sections.push({ from, to, token });
        late.split(
          text.slice(from, to),
          (start, end) => mayBeSpecial(from + start, from + end),
          (start, end, found) => sections.push({ from: from + start, to: from + end, token: found }),
        );
      });
      return sections;
    },
    encode(text, sections) {
      tokens.length = 0;
      for (const { from, to, token } of sections)
        if (token !== undefined) tokens.push(token);
        else encodeSection(from === 0 && to === text.length ? text : text.slice(from, to), from === 0);
      return tokens.ids.subarray(0, tokens.length);
    },
  };
}

export const anySpecial: MayBeSpecial = () => true;
