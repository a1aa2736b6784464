import type { NamedResult } from '@murmuration/protocol';

const millionths = 1_000_000;

const numbers = {
  text: (value: number): string => (value / millionths).toFixed(3),
  choices: (value: number): string => `${((100 * value) / millionths).toFixed(1)} %`,
  prompts: (value: number): string => `${((100 * value) / millionths).toFixed(1)} %`,
} as const;

const units = { text: 'bits/byte', choices: 'correct', prompts: 'good replies' } as const;

/** Formats an evaluation result's value: `2.345 bits/byte`, `62.5 % correct`, `98.0 % good replies`. */
export const valueInWords = ({ kind, value }: Pick<NamedResult, 'kind' | 'value'>): string =>
  `${numbers[kind](value)} ${units[kind]}`;

/** Formats an evaluation set's limit, such as `at most 3.000` or `at least 95.0 %`; empty if it has none. */
export function limitInWords({ kind, limit }: Pick<NamedResult, 'kind' | 'limit'>): string {
  if (!limit) return '';
  return 'atMost' in limit
    ? `at most ${numbers[kind](limit.atMost)}`
    : `at least ${numbers[kind](limit.atLeast)}`;
}

/** Formats an evaluation result with the set's name (text supplied by the founder) and any limit that it violates. */
export const resultInWords = (result: NamedResult): string =>
  `${result.name}: ${valueInWords(result)}${result.isBeyond ? ` (limit: ${limitInWords(result)})` : ''}`;
