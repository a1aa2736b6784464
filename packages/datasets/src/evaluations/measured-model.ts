import type { Tokenizer } from '@murmuration/tokenizer';

/** A model of text, as far as it takes to measure it. */
export interface MeasuredModel {
  /** How many tokens it can look back. */
  readonly context: number;
  readonly tokenizer: Tokenizer;
  /** Logits [tokens, vocabulary] of some tokens, row by row. */
  logits(tokens: BigInt64Array): Promise<Float32Array>;
}

/** What stands between two texts, as training has it before each. */
export const beginningOf = ({ begin, end }: Tokenizer): readonly number[] => {
  const before = begin ?? end;
  return before === undefined ? [] : [before];
};
