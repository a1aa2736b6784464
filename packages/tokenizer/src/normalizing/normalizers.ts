import { toByteLetters } from '../byte-letters.ts';
import { readReplace } from '../pattern.ts';
import { supportedOf } from '../supported.ts';
import { type BertNormalizerSettings, createBertNormalizer, toLowerCase } from './bert.ts';
import { createPrecompiled } from './precompiled.ts';

export interface NormalizerSettings {
  readonly type: string;
  readonly normalizers?: readonly NormalizerSettings[];
  readonly [setting: string]: unknown;
}

/** Text as the model wants it. */
export type Normalize = (text: string) => string;

const leadingSpace = /^\p{White_Space}+/u;
const trailingSpace = /(?<!\p{White_Space})\p{White_Space}+$/u;
const marks = /\p{M}/gu;
const nmtControls = /(?![\0\t\n\f\r\x80-\x8e\x90-\x9e])\p{Cc}/gu;
const nmtSpaces = /[\t\n\f\r\u1680\u200b-\u200f\u2028\u2029\u2581\ufeff\ufffd]/g;

const normalizers: Readonly<Record<string, (settings: NormalizerSettings) => Normalize>> = {
  Sequence({ normalizers: settings = [] }) {
    const steps = settings.map(readNormalizer);
    return (text) => steps.reduce((normalized, normalize) => normalize(normalized), text);
  },
  BertNormalizer: (settings) => createBertNormalizer(settings as BertNormalizerSettings),
  Precompiled: ({ precompiled_charsmap: table }) =>
    typeof table === 'string' && table ? createPrecompiled(table) : (text) => text,
  NFC: () => (text) => text.normalize('NFC'),
  NFD: () => (text) => text.normalize('NFD'),
  NFKC: () => (text) => text.normalize('NFKC'),
  NFKD: () => (text) => text.normalize('NFKD'),
  Nmt: () => (text) => text.replace(nmtControls, '').replace(nmtSpaces, ' '),
  Lowercase: () => toLowerCase,
  StripAccents: () => (text) => text.replace(marks, ''),
  Strip:
    ({ strip_left: left, strip_right: right }) =>
    (text) => {
      const rest = left ? text.replace(leadingSpace, '') : text;
      return right ? rest.replace(trailingSpace, '') : rest;
    },
  Replace: readReplace,
  Prepend:
    ({ prepend }) =>
    (text) =>
      text && `${prepend}${text}`,
  ByteLevel: () => toByteLetters,
};

export const readNormalizer = (settings: NormalizerSettings): Normalize =>
  supportedOf(normalizers, 'normalizer', settings.type)(settings);
