import type { Metadata } from '../metadata.ts';

/** What a kind of tokenizer says in its own way. */
export interface GgufTokenizer {
  /** Texts begin with the token for it, unless the file says something else. */
  readonly begins: boolean;
  /** Parts of a `tokenizer.json`. */
  readonly json: Readonly<Record<string, unknown>>;
}

/** A token that is found in a text before the model sees it, as a `tokenizer.json` has it. */
export interface AddedToken {
  readonly id: number;
  readonly content: string;
  readonly single_word: false;
  readonly lstrip: false;
  readonly rstrip: false;
  readonly normalized: boolean;
  readonly special: boolean;
}

/** The vocabulary of a GGUF file, without what fills it up to the rows of the embedding. */
export interface Tokens {
  /** Each token's number by its text. */
  readonly ids: ReadonlyMap<string, number>;
  readonly added: readonly AddedToken[];
}

/** Kinds of tokens by their numbers in the format. */
const unknownKind = 2;
const controlKind = 3;
const userKind = 4;

/**
 * @param spell How the tokenizer writes a token that people added.
 * @param isNormalized Whether people's tokens are searched in the text as the model gets it.
 */
export function readTokens(
  metadata: Metadata,
  { spell, isNormalized }: { spell(text: string): string; readonly isNormalized: boolean },
): Tokens {
  const texts = metadata.texts('tokenizer.ggml.tokens');
  const kinds = metadata.optionalNumbers('tokenizer.ggml.token_type') ?? [];
  const ids = new Map<string, number>();
  const added: AddedToken[] = [];
  for (const [id, text] of texts.entries()) {
    const kind = kinds[id];
    const isFiller = text === `[PAD${id}]`;
    const content = kind === userKind ? spell(text) : text;
    if (isFiller || ids.has(content)) continue;
    ids.set(content, id);
    const isSpecial = kind === controlKind || kind === unknownKind;
    if (isSpecial || kind === userKind)
      added.push({
        id,
        content,
        single_word: false,
        lstrip: false,
        rstrip: false,
        normalized: isNormalized && !isSpecial,
        special: isSpecial,
      });
  }
  return { ids, added };
}
