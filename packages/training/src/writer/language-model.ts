/** What gives the next token's logits. */
export interface LanguageModel {
  /** Most tokens of one text. */
  readonly context: number;
  /** Begins texts that are read together. */
  begin(): Reading;
  /** The logits after each token of one text, which has some. */
  readAll(tokens: readonly number[]): AsyncIterable<Float32Array>;
  /**
   * This model with its current adapters, whose concurrent readings share forward passes. Each reading has one text, and
   * must be ended.
   */
  batched?(): LanguageModel;
  close(): Promise<void>;
}

/** Some texts under way. */
export interface Reading {
  /**
   * Reads more tokens of each text, at first of any number, later as many of each; resolves to the logits that follow
   * the last one of each.
   */
  read(tokens: readonly (readonly number[])[]): Promise<readonly Float32Array[]>;
  /** Frees its place in a batch. A pending `read` rejects with the reason. */
  end?(reason?: unknown): void;
}

/** The rows of a matrix with one for each text. */
export const rowsOf = (values: Float32Array, count: number): readonly Float32Array[] => {
  const width = values.length / count;
  return Array.from({ length: count }, (_, row) => values.subarray(row * width, (row + 1) * width));
};
