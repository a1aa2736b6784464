import { fromByteLetters } from './byte-letters.ts';
import { readReplace } from './pattern.ts';
import { supportedOf } from './supported.ts';

export interface DecoderSettings {
  readonly type: string;
  readonly decoders?: readonly DecoderSettings[];
  readonly [setting: string]: unknown;
}

/** The texts of tokens, nearer to what was written. */
type Decode = (tokens: readonly string[]) => readonly string[];

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
const strictUtf8 = new TextDecoder('utf-8', { ignoreBOM: true, fatal: true });

const decoders: Readonly<Record<string, (settings: DecoderSettings) => Decode>> = {
  Sequence({ decoders: settings = [] }) {
    const steps = settings.map(readDecoder);
    return (tokens) => steps.reduce((decoded, decode) => decode(decoded), tokens);
  },

  /** Added tokens are no letters of bytes, but text. */
  ByteLevel: () => (tokens) => [
    utf8.decode(Buffer.concat(tokens.map((token) => fromByteLetters(token) ?? Buffer.from(token)))),
  ],

  ByteFallback: () => (tokens) => {
    const texts: string[] = [];
    let bytes: number[] = [];
    const finishBytes = (): void => {
      if (bytes.length > 0) texts.push(decodeStrictly(Uint8Array.from(bytes)));
      bytes = [];
    };
    for (const token of tokens) {
      const [, byte] = /^<0x([0-9A-Fa-f]{2})>$/.exec(token) ?? [];
      if (byte) bytes.push(Number.parseInt(byte, 16));
      else {
        finishBytes();
        texts.push(token);
      }
    }
    finishBytes();
    return texts;
  },

  Metaspace({ replacement = '▁', prepend_scheme: scheme, add_prefix_space: hasSpaceBefore }) {
    const isPrepended = scheme === undefined ? hasSpaceBefore !== false : scheme !== 'never';
    return (tokens) =>
      tokens.map((token, at) => token.replaceAll(replacement as string, at === 0 && isPrepended ? '' : ' '));
  },

  WordPiece({ prefix, cleanup }) {
    const sign = prefix as string;
    return (tokens) =>
      tokens.map((token, at) => {
        const text = at === 0 ? token : token.startsWith(sign) ? token.slice(sign.length) : ` ${token}`;
        return cleanup ? cleanUp(text) : text;
      });
  },

  BPEDecoder:
    ({ suffix }) =>
    (tokens) =>
      tokens.map((token, at) => token.replaceAll(suffix as string, at === tokens.length - 1 ? '' : ' ')),

  Fuse: () => (tokens) => [tokens.join('')],

  Replace(settings) {
    const replace = readReplace(settings);
    return (tokens) => tokens.map(replace);
  },

  Strip({ content, start, stop }) {
    const isCut = (character: string | undefined): boolean => character === content;
    return (tokens) =>
      tokens.map((token) => {
        const characters = [...token];
        let from = 0;
        while (from < (start as number) && isCut(characters[from])) from++;
        let to = characters.length;
        while (to > from && characters.length - to < (stop as number) && isCut(characters[to - 1])) to--;
        return characters.slice(from, to).join('');
      });
  },

  CTC:
    ({ pad_token: padding, word_delimiter_token: space, cleanup }) =>
    (tokens) =>
      tokens
        .filter((token, at) => token !== tokens[at - 1] && token !== padding)
        .map((token) => (cleanup ? cleanUp(token).replaceAll(space as string, ' ') : token)),
};

export const readDecoder = (settings: DecoderSettings): Decode =>
  supportedOf(decoders, 'decoder', settings.type)(settings);

/** Where the bytes are no text, each of them is U+FFFD. */
function decodeStrictly(bytes: Uint8Array): string {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return '\ufffd'.repeat(bytes.length);
  }
}

const cleanUp = (text: string): string =>
  text
    .replaceAll(' .', '.')
    .replaceAll(' ?', '?')
    .replaceAll(' !', '!')
    .replaceAll(' ,', ',')
    .replaceAll(" ' ", "'")
    .replaceAll(" n't", "n't")
    .replaceAll(" 'm", "'m")
    .replaceAll(' do not', " don't")
    .replaceAll(" 's", "'s")
    .replaceAll(" 've", "'ve")
    .replaceAll(" 're", "'re");
