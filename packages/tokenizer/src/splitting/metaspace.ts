import type { PreTokenizerSettings, Splitter, TakePiece } from './splitter.ts';

interface Scheme {
  /** Stands for a space, and at the beginning of each word. */
  readonly sign: string;
  readonly prepended: 'always' | 'first' | 'never';
  readonly isSplit: boolean;
}

const readScheme = (settings: PreTokenizerSettings): Scheme => ({
  sign: (settings.replacement as string | undefined) ?? '▁',
  prepended:
    (settings.prepend_scheme as Scheme['prepended'] | undefined) ??
    (settings.add_prefix_space === false ? 'never' : 'always'),
  isSplit: settings.split !== false,
});

/** Writes a sign for each space, and splits before it. */
export function splitBeforeSigns(settings: PreTokenizerSettings): Splitter {
  const { sign, prepended, isSplit } = readScheme(settings);
  return (whole, from, to, isStart, take) => {
    const text = whole.slice(from, to).replaceAll(' ', sign);
    const isPrepended = prepended === 'always' || (prepended === 'first' && isStart);
    const signed = isPrepended && !text.startsWith(sign) ? sign + text : text;
    if (isSplit) takeSigned(signed, sign, isStart, take);
    else take(signed, 0, signed.length, isStart);
  };
}

function takeSigned(text: string, sign: string, isStart: boolean, take: TakePiece): void {
  let start = 0;
  for (let end = text.indexOf(sign, 1); end >= 0; end = text.indexOf(sign, end + 1)) {
    take(text, start, end, isStart && start === 0);
    start = end;
  }
  take(text, start, text.length, isStart && start === 0);
}

/** Whether all words get a sign, and end before the next one. */
export function signsAllWords(settings: PreTokenizerSettings): boolean {
  if (settings.type !== 'Metaspace') return false;
  const { prepended, isSplit } = readScheme(settings);
  return prepended === 'always' && isSplit;
}

/**
 * What `WhitespaceSplit` and then `Metaspace` do, in one step. Alone, the second makes a new string of each word, which
 * took a third of the time of T5 and XLM-R.
 */
export function splitWordsWithSigns(settings: PreTokenizerSettings): Splitter {
  const { sign } = readScheme(settings);
  return (whole, from, to, isStart, take) => {
    const text = whole.slice(from, to);
    const words = unevenSpace.test(text) ? text.replace(spaces, ' ').replace(outerSpace, '') : text;
    if (words === '') return;
    // A word that has a sign gets no other.
    takeSigned(` ${words}`.replaceAll(` ${sign}`, sign).replaceAll(' ', sign), sign, isStart, take);
  };
}

const unevenSpace = /^ | $| {2}|(?! )\p{White_Space}/u;
const spaces = /\p{White_Space}+/gu;
const outerSpace = /^ | $/g;
