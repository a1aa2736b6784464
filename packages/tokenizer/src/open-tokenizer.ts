import { createArranger, withoutMarks } from './conversations/arrange.ts';
import { hasThinkingDefault } from './conversations/thinking.ts';
import { readDecoder } from './decoders.ts';
import { anySpecial, createEncoder, type Encoder } from './encoder.ts';
import { TokenizerError } from './errors.ts';
import { type ParsedFile, parseFile } from './parsed-file.ts';
import type { TokenIds, Tokenizer } from './tokenizer.ts';
import type { TokenTexts } from './tokenizer-json.ts';

export interface TokenizerInit {
  /** The bytes of a `tokenizer.json`. */
  readonly file: Uint8Array;
  readonly begin?: number | undefined;
  readonly end?: number | undefined;
  /** The template of conversations, in Jinja. */
  readonly chat?: string | undefined;
}

/** What a tokenizer has of its `tokenizer.json` alone. */
interface Vocabulary {
  readonly encoder: Encoder;
  readonly texts: TokenTexts;
  readonly special: ReadonlyMap<number, string>;
  readonly decode: ReturnType<typeof readDecoder>;
}

const vocabularies = new WeakMap<ParsedFile, Vocabulary>();

function vocabularyOf({ json, texts }: ParsedFile): Vocabulary {
  const special = (json.added_tokens ?? []).filter((token) => token.special);
  return {
    encoder: createEncoder(json),
    texts,
    special: new Map(special.map(({ id, content }) => [id, content])),
    decode: json.decoder ? readDecoder(json.decoder) : (tokens) => [tokens.join(' ')],
  };
}

/**
 * Opens a tokenizer that gives the same tokens as `tokenizers` does without special tokens around the text.
 *
 * @throws TokenizerError `bad-tokenizer`
 */
export const openTokenizer = (init: TokenizerInit): Tokenizer =>
  opening('this tokenizer.json', () =>
    createTokenizer(vocabularies.getOrInsertComputed(parseFile(init.file), vocabularyOf), init),
  );

/** Names the source of an error: a template comes from another file than the tokens. */
function opening<Opened>(source: string, open: () => Opened): Opened {
  try {
    return open();
  } catch (cause) {
    if (cause instanceof TokenizerError) throw cause;
    throw new TokenizerError(
      `Cannot use ${source}: ${cause instanceof Error ? cause.message : cause}`,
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
  const arranger = chat
    ? opening("the tokenizer's chat template", () =>
        createArranger({ chat, encoder, toIds, texts, special, begin, end }),
      )
    : undefined;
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
