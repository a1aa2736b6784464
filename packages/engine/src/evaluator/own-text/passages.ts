/**
 * What of a sample could only be known by heart. A token has the bits that an n-gram model of the other samples needs for
 * it, and none if it may be copied from the prompt. So labels, scaffolding and slot values have almost none, and a span of
 * so many bits holds about as much in any script and with any tokenizer.
 */

import type { TextExamples } from '@murmuration/datasets';
import { unlearned } from '@murmuration/datasets';
import type { Tokenizer } from '@murmuration/tokenizer';
import { copied, nGrams, recitedBits } from '../defaults.ts';

/** The beginning of a sample. */
export interface Passage {
  readonly tokens: Uint32Array;
  /** For each token that is predicted. */
  readonly bits: readonly number[];
}

/** FNV-1a by tokens. A collision costs one token its bits. */
function hashOf(tokens: Uint32Array, start: number, end: number): number {
  let hash = 0x811c9dc5;
  for (let at = start; at < end; at++)
    hash = Math.imul(hash ^ (hash >>> 15) ^ (tokens[at] ?? -1), 0x01000193);
  return hash;
}

const predictedIn = (tokens: Uint32Array): readonly number[] =>
  [...tokens.keys()].filter((at) => at > 0 && (tokens[at] as number) < unlearned);

function add(counts: Map<number, number>, key: number): number {
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  return count;
}

type BitsAt = (tokens: Uint32Array, at: number) => number;

/** For a token of these samples, which is left out of the counts. The context that suits it best decides. */
function nGramModelOf(samples: readonly Uint32Array[]): BitsAt {
  const [grams, contexts, copies] = [
    new Map<number, number>(),
    new Map<number, number>(),
    new Map<number, number>(),
  ];
  for (const tokens of samples)
    for (const at of predictedIn(tokens)) {
      const end = Math.max(at + 1, nGrams.copyTokens);
      const copy = add(copies, hashOf(tokens, end - nGrams.copyTokens, end) + end - at);
      if (copy > 1 && copy <= nGrams.copiesMax) continue;
      for (let start = at - nGrams.context; start <= at; start++) {
        add(grams, hashOf(tokens, start, at + 1));
        add(contexts, hashOf(tokens, start, at));
      }
    }
  return (tokens, at) => {
    let best = 2 ** -recitedBits.token;
    for (let start = at - nGrams.context; start <= at; start++) {
      const others = (grams.get(hashOf(tokens, start, at + 1)) ?? 1) - 1;
      best = Math.max(best, others / (contexts.get(hashOf(tokens, start, at)) ?? 1));
    }
    return Math.max(0, -Math.log2(best));
  };
}

/** Where the text from `start` on ends that repeats something before it. Texts are compared, since quoting changes tokens. */
function copyEnd(tokens: readonly number[], start: number, tokenizer: Tokenizer): number {
  const textOf = (from: number, to: number): string =>
    tokenizer.decode(tokens.slice(from, to)).toLowerCase().trim();
  for (let end = start + 1; end <= start + copied.tokensMax; end++) {
    const text = textOf(start, end);
    if (text.length >= copied.characters && !text.includes('\ufffd'))
      return textOf(0, start).includes(text) ? end : start;
  }
  return start;
}

function passageOf(sample: Uint32Array, bitsAt: BitsAt, tokenizer: Tokenizer): readonly Passage[] {
  const predicted = predictedIn(sample);
  if (predicted.reduce((sum, at) => sum + bitsAt(sample, at), 0) < recitedBits.span) return [];
  const plain = Array.from(sample, (token) => token % unlearned);
  const bits: number[] = [];
  let [sum, copiedUntil, end] = [0, 0, 0];
  for (const at of predicted) {
    if (sum >= recitedBits.passage) break;
    copiedUntil = Math.max(copiedUntil, copyEnd(plain, at, tokenizer));
    const own = at < copiedUntil ? 0 : bitsAt(sample, at);
    bits.push(own);
    sum += own;
    end = at + 1;
  }
  return sum < recitedBits.span ? [] : [{ tokens: sample.subarray(0, end), bits }];
}

const distinct = (samples: readonly Uint32Array[]): readonly Uint32Array[] => [
  ...new Map(samples.map((tokens) => [hashOf(tokens, 0, tokens.length), tokens])).values(),
];

/** Up to `count` of each side, of the samples that hold a span. */
export function passagesOf(
  { trained, waiting, heldOut }: TextExamples,
  tokenizer: Tokenizer,
  count: number,
): Readonly<Record<'training' | 'heldOut', readonly Passage[]>> {
  const bitsAt = nGramModelOf(distinct([...trained, ...waiting, ...heldOut]));
  const some = (samples: readonly Uint32Array[]): readonly Passage[] =>
    distinct(samples)
      .values()
      .flatMap((sample) => passageOf(sample, bitsAt, tokenizer))
      .take(count)
      .toArray();
  return { training: some(trained.toReversed()), heldOut: some(heldOut) };
}
