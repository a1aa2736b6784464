import { type Arranger, createArranger, withoutMarks } from './conversations/arrange.ts';
import { hasThinkingDefault } from './conversations/thinking.ts';
import { anySpecial } from './encoder.ts';
import { TokenizerError } from './errors.ts';
import { openVocabulary, type Vocabulary } from './open-vocabulary.ts';
import type { TokenIds, Tokenizer } from './tokenizer.ts';

export interface TokenizerInit {
  /** The bytes of a `tokenizer.json`. */
  readonly file: Uint8Array;
  readonly begin?: number | undefined;
  readonly end?: number | undefined;
  /** The template of conversations, in Jinja. */
  readonly chat?: string | undefined;
}

/**
 * Opens a tokenizer that gives the same tokens as `tokenizers` does without special tokens around the text.
 *
 * @throws TokenizerError `bad-tokenizer`
 */
export function openTokenizer(init: TokenizerInit): Tokenizer {
  try {
    return createTokenizer(openVocabulary(init.file), init);
  } catch (cause) {
    if (cause instanceof TokenizerError) throw cause;
    throw new TokenizerError(
      `Cannot use this tokenizer.json: ${cause instanceof Error ? cause.message : cause}`,
      { code: 'bad-tokenizer' },
      { cause },
    );
  }
}

/** A template comes from another file than the tokens. */
function arrangerOf(init: Parameters<typeof createArranger>[0]): Arranger {
  try {
    return createArranger(init);
  } catch (cause) {
    throw new TokenizerError(
      `Cannot use the tokenizer's chat template: ${cause instanceof Error ? cause.message : cause}`,
      { code: 'bad-tokenizer' },
      { cause },
    );
  }
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

function createTokenizer(
  { encoder, texts, special, decode }: Vocabulary,
  { begin, end, chat }: TokenizerInit,
): Tokenizer {
  const vocabulary = texts.length;
  const toIds = (tokens: Uint32Array): TokenIds =>
    vocabulary > 0x1_0000 ? tokens.slice() : Uint16Array.from(tokens);
  const arranger = chat ? arrangerOf({ chat, encoder, toIds, texts, special, begin, end }) : undefined;
  return {
    vocabulary,
    begin,
    end,
    encode(given) {
      const text = typeof given === 'string' ? given.toWellFormed() : utf8.decode(given);
      return toIds(encoder.encode(text, encoder.split(text, anySpecial)));
    },
    decode(tokens) {
      const known = Array.from(tokens, Number).filter((id) => texts[id] !== undefined && !special.has(id));
      return decode(known.map((id) => (encoder.normalizedTokens.get(id) ?? texts[id]) as string)).join('');
    },
    isText: (token) => texts[token] !== undefined && !special.has(token),
    ...arranger,
    ...(chat && hasThinkingDefault(chat) && { separatesReasoning: true }),
    arrange: arranger && ((turns) => withoutMarks(arranger.applyChatTemplate(turns), { begin, end })),
  };
}
